import { rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { runNextBatch } from "./dstream-program.ts";

test("DStreams of release 0.1.9 repeat their interrupted batch, with their state, window and saved lines", async () => {
  await using tutti = createContext();
  const stored = await unpackStored(new URL("dstream-v1.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  expect(await runNextBatch(tutti, stored)).toEqual([2, [new Date(0), new Set([1n, 2n, 3n])], [1, 2, 3]]);
  expect(await tutti.textFile(`${stored}/positions-*`).collect()).toEqual(["1", "2", "3"]);
});
