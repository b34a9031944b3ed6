import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decompressLz4 } from "../../src/core/lz4.ts";
import { decompressSnappy } from "../../src/core/snappy.ts";
import { TopicsError } from "../../src/index.ts";

/** Literal bytes, then a copy of earlier output, which may overlap its source. Both formats consist of these. */
interface Step {
  readonly literal: readonly number[];
  readonly distance: number;
  readonly length: number;
}

const steps = fc
  .array(
    fc.tuple(
      fc.array(fc.nat(255), { minLength: 1, maxLength: 300, size: "max" }),
      fc.nat(),
      fc.integer({ min: 4, max: 64 }),
    ),
    { maxLength: 5 },
  )
  .map((list) => {
    const output: number[] = [];
    const made = list.map(([literal, back, length]): Step => {
      output.push(...literal);
      const distance = 1 + (back % output.length);
      for (let count = 0; count < length; count += 1) output.push(output.at(-distance)!);
      return { literal, distance, length };
    });
    return { made, output };
  });

const littleEndian = (value: number, width: number) =>
  Array.from({ length: width }, (_, at) => (value >>> (8 * at)) & 255);
const varint = (value: number): number[] => (value < 128 ? [value] : [128 | (value & 127), ...varint(value >>> 7)]);

function snappyBlock(made: readonly Step[], size: number): number[] {
  const elements = made.flatMap(({ literal, distance, length }) => {
    const head = literal.length <= 60 ? [(literal.length - 1) << 2] : [61 << 2, ...littleEndian(literal.length - 1, 2)];
    const width = length % 2 === 0 ? 2 : 4;
    const copy =
      length <= 11
        ? [1 | ((length - 4) << 2) | ((distance >> 8) << 5), distance & 255]
        : [(width === 2 ? 2 : 3) | ((length - 1) << 2), ...littleEndian(distance, width)];
    return [...head, ...literal, ...copy];
  });
  return [...varint(size), ...elements];
}

function snappyOfJava(made: readonly Step[], size: number): number[] {
  const block = snappyBlock(made, size);
  return [
    0x82,
    ...Buffer.from("SNAPPY"),
    0,
    0,
    0,
    0,
    1,
    0,
    0,
    0,
    1,
    ...littleEndian(block.length, 4).toReversed(),
    ...block,
  ];
}

function lz4Frame(made: readonly Step[]): number[] {
  const rest = (length: number) =>
    length < 15 ? [] : [...Array<number>(Math.floor((length - 15) / 255)).fill(255), (length - 15) % 255];
  const block = made.flatMap(({ literal, distance, length }) => [
    (Math.min(15, literal.length) << 4) | Math.min(15, length - 4),
    ...[...rest(literal.length), ...literal, ...littleEndian(distance, 2), ...rest(length - 4)],
  ]);
  // A block ends with literals, here none.
  return [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82, ...littleEndian(block.length + 1, 4), ...block, 0, 0, 0, 0, 0];
}

describe.each([
  ["a snappy block", snappyBlock, decompressSnappy],
  ["Java's snappy stream", snappyOfJava, decompressSnappy],
  ["an lz4 frame", lz4Frame, decompressLz4],
])("%s", (_, encode, decompress) => {
  test("gives the bytes that its literals and copies describe, unless they exceed the limit", () => {
    const property = fc.property(steps, ({ made, output }) => {
      const packed = Uint8Array.from(encode(made, output.length));
      expect(Buffer.compare(decompress(packed, output.length), Uint8Array.from(output))).toBe(0);
      if (output.length > 0) expect(() => decompress(packed, output.length - 1)).toThrow("[record-too-large]");
    });
    fc.assert(property, { seed: 1, numRuns: 50 });
  });

  test("with changed or missing bytes stays within the limit, or is an error of the package", () => {
    const property = fc.property(
      steps,
      fc.array(fc.tuple(fc.nat(30), fc.nat(255))),
      fc.nat(8),
      ({ made, output }, changes, cut) => {
        const packed = Uint8Array.from(encode(made, output.length));
        for (const [at, byte] of changes) packed[at] = byte;
        let size = 0;
        try {
          size = decompress(packed.subarray(0, packed.length - cut), 4096).length;
        } catch (error) {
          expect(error).toBeInstanceOf(TopicsError);
        }
        expect(size).toBeLessThanOrEqual(4096);
      },
    );
    fc.assert(property, { seed: 1, numRuns: 200 });
  });
});

test("an lz4 frame with checksums and a size is rejected, whichever bit is flipped", () => {
  const content = `${"tutti ".repeat(9)}0123456789abcdefghij`;
  // Written by `lz4 -BX --content-size`.
  const frame = Buffer.from(
    "04224d187c404a0000000000000092200000006f74757474692006001df005303132333435363738396162636465666768696a41e4965900000000e04ab95a",
    "hex",
  );
  expect(Buffer.from(decompressLz4(frame, 4096)).toString()).toBe(content);
  for (let bit = 0; bit < 8 * frame.length; bit += 1) {
    const damaged = frame.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    expect(() => decompressLz4(damaged, 4096), `bit ${bit}`).toThrow(TopicsError);
  }
});
