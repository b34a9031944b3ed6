import { expect, test } from "vitest";
import { crc32 } from "../../src/log/crc32.ts";

test("crc32 returns the standard check value, also in pieces of which one is empty", () => {
  const pieces = ["1234", "", "56789"].map((piece) => new TextEncoder().encode(piece));
  expect(pieces.reduce((seed, piece) => crc32(piece, seed), 0)).toBe(0xcbf4_3926);
});
