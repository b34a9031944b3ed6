import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createByteReader, withWriter } from "../src/codec/byte-buffer.ts";
import { decodeRows, encodeRows, readRows, writeRows } from "../src/codec/rows-codec.ts";
import { registerValueClass } from "../src/codec/value-classes.ts";

class Amount {
  readonly cents: bigint;
  constructor(cents: bigint) {
    this.cents = cents;
  }
}
registerValueClass("test amount", Amount.prototype);

function encodeExtended(rows: readonly unknown[]): Uint8Array {
  return withWriter((writer) => {
    writeRows(writer, rows, "extended");
    return new Uint8Array(writer.bytes());
  });
}

test.each(scaledSeeds(20))("columns of a value class give what the serializer gives, with seed %i", (seed) => {
  const prng = createPrng(seed);
  const shared = new Amount(1n);
  const odd = [null, shared, new Amount(2n ** 90n), Object.assign(new Amount(2n), { note: "a" }), { cents: 3n }];
  const others = odd.filter(() => prng.nextBelow(3) === 0);
  const rows = Array.from({ length: 60 }, (_, id) => ({
    id,
    amount: id % 6 === 0 && others.length > 0 ? others[prng.nextBelow(others.length)] : new Amount(BigInt(id)),
  }));
  const decoded = readRows(createByteReader(encodeExtended(rows), { isBorrowed: false }));
  expect(decoded).toStrictEqual(decodeRows(encodeRows(rows)));
  expect(decoded).toStrictEqual(rows);
});

test("a column of a value class has its names once", () => {
  const rows = Array.from({ length: 1000 }, (_, id) => new Amount(BigInt(id)));
  expect(encodeExtended(rows).length).toBeLessThan(8 * rows.length + 100);
});
