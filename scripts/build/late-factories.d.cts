// The build writes this module under another name, with a factory for each source file.
export const factories: readonly import("./late-loader.cjs").Factory[];
