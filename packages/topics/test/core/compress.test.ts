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
