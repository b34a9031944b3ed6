export { decompressLz4, storedBit } from "./decompress-lz4.ts";
