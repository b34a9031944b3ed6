import fc from "fast-check";
import { expect, test } from "vitest";
import { ByteReader } from "../../src/protocol/byte-reader.ts";
import { ByteWriter } from "../../src/protocol/byte-writer.ts";

const form = { version: 0, isFlexible: true };

/** Uses memory that is not cleared, as answers do. */
function createWriter(): ByteWriter {
  return new ByteWriter(form, (byteCount) => new Uint8Array(byteCount).fill(0xaa));
}

test("names are read as they were written, also after many similar ones", () => {
  // "Ã©" has the codes that are the bytes of "é".
  const name = fc.string({ unit: fc.constantFrom("a", "b", "é", "Ã", "©", "😀", "x".repeat(100)), maxLength: 4 });
  const property = fc.property(fc.array(name, { minLength: 200, maxLength: 400 }), (names) => {
    const writer = createWriter();
    for (const one of names) writer.text(one);
    const reader = new ByteReader(writer.join(), form);
    expect(names.map(() => reader.text())).toEqual(names);
  });
  fc.assert(property, { seed: 1, numRuns: 20 });
});

test("numbers of 64 bits keep their value on both sides of 32 bits", () => {
  const sizes = [1, 2 ** 31 - 1, 2 ** 31, 2 ** 31 + 1, 2 ** 32 - 1, 2 ** 32, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER];
  const numbers = [0, ...sizes, ...sizes.map((size) => -size)];
  const writer = createWriter();
  for (const one of numbers) writer.int64(one);
  const reader = new ByteReader(writer.join(), form);
  expect(numbers.map(() => reader.int64())).toEqual(numbers);
});
