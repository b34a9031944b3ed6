// The build writes this module under another name, with a factory for each part of a chunk.
export const factories: readonly import("./late-loader.cjs").Factory[];
