import { rm, writeFile } from "node:fs/promises";
import { createContext } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { runOnce } from "../streaming/streams.ts";

// Release 0.2.0 has read `a.txt`, missed it, and found it again. The batch with its new position has no commit.
test("a checkpoint with hasReturned does not read its file again", async () => {
  const stored = await unpackStored(new URL("stream-returned-file.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  await writeFile(`${stored}/in/d.txt`, "d\n");
  await using tutti = createContext();
  const { rows } = await runOnce(stream(tutti).text(`${stored}/in`), { checkpoint: `${stored}/checkpoint` });
  expect(rows).toEqual([{ value: "d" }]);
});
