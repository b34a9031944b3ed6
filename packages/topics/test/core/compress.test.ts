import { compressSnappy } from "@tutti/compression";
import fc from "fast-check";
import { expect, test } from "vitest";
import { compress, compressions, decompress } from "../../src/log/compression.ts";

/** Runs of random bytes, each repeated, so that the data has literals and copies of all lengths. */
const data = fc
  .array(fc.tuple(fc.uint8Array({ maxLength: 400, size: "max" }), fc.oneof(fc.nat(3), fc.nat(300))), { maxLength: 8 })
  .map((runs) => Buffer.concat(runs.flatMap(([bytes, count]) => Array.from({ length: count }, () => bytes))));

test.each(["snappy", "lz4"] as const)("%s restores any bytes, and shrinks those that repeat", (name) => {
  const isRestored = (bytes: Buffer): boolean =>
    bytes.equals(decompress(compress(bytes, compressions[name]), compressions[name]));
  fc.assert(fc.property(data, isRestored), { seed: 1, numRuns: 50 });
  expect(compress(Buffer.from("a record ".repeat(20_000)), compressions[name]).length).toBeLessThan(10_000);
});

test("snappy restores a block of 5 MB, and small ones after it", () => {
  const large = Buffer.alloc(5_000_000, "a record of a large block ");
  for (const bytes of [large, large.subarray(0, 100), large.subarray(0, 0)])
    expect(bytes.equals(decompress(compressSnappy(bytes), compressions.snappy))).toBe(true);
});

test.each([
  ["no length", "80"],
  ["a length of six bytes", "808080808000"],
  ["too few bytes", "050041"],
  ["too many bytes", "01044142"],
  ["a copy from before its start", "0500410102"],
  ["a copy without a distance", "0500410100"],
  ["a copy that is cut off", "0500410e01"],
])("a snappy block with %s is corrupt, and does not harm the next one", (_, hex) => {
  const read = (text: string): Uint8Array => decompress(Buffer.from(text, "hex"), compressions.snappy);
  expect(() => read(hex)).toThrow("corrupt snappy data");
  expect(Buffer.from(read("0500410101")).toString()).toBe("AAAAA");
});
