import { expect, test } from "vitest";
import { connectionsWithin } from "../src/server/index.ts";

test.each([
  [undefined, 0, Infinity],
  [64, 0, 8],
  [128, 0, 64],
  [1024, 256, 512],
  [65_536, 0, 64_512],
])("with %s descriptors, of which files take %i, a server accepts %d connections", (limit, taken, count) => {
  expect(connectionsWithin(limit, taken)).toBe(count);
});
