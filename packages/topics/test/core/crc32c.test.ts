import { expect, test } from "vitest";
import { crc32c } from "../../src/core/crc32c.ts";

function bitByBit(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f6_3b78 : 0);
  }
  return ~crc >>> 0;
}

test("the checksum is CRC-32C for every start and length", () => {
  expect(crc32c(Buffer.from("123456789"))).toBe(0xe306_9283);
  const bytes = Uint8Array.from({ length: 70 }, (_, index) => index * 151).subarray(3);
  for (let start = 0; start < 5; start += 1) {
    for (let end = start; end <= bytes.length; end += 1) {
      expect(crc32c(bytes, start, end)).toBe(bitByBit(bytes.subarray(start, end)));
    }
  }
});
