import { rm } from "node:fs/promises";
import { createContext } from "@tutti/dataset";
import { unpackStored } from "@tutti/testkit";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { runOnce } from "../streaming/streams.ts";
import { totalsOf, windowsOf } from "./repair-queries.ts";

const tutti = createContext();
afterAll(() => tutti.close());

async function unpackCheckpoint(name: string): Promise<string> {
  const stored = await unpackStored(new URL("stream-repairs-v5.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  return `${stored}/${name}`;
}

test.each(["hasWholeState", "lacksResult"])("a checkpoint of release 0.1.7 with %s emits all groups", async (name) => {
  const checkpoint = await unpackCheckpoint(name);
  const { rows } = await runOnce(totalsOf(tutti, ["a", "b"]), { checkpoint, mode: "update" });
  expect(rows.map(({ shop, count }) => `${shop}:${count}`).sort()).toEqual(["a:1", "b:1"]);
});

test("a checkpoint of release 0.1.7 with resetAboveMs discards its watermark of 2199", async () => {
  const checkpoint = await unpackCheckpoint("resetAboveMs");
  const times = ["2199-01-01T00:00Z", "2024-01-01T00:00Z", "2024-01-01T00:00Z", "2024-01-01T00:05Z"];
  expect((await runOnce(windowsOf(tutti, times), { checkpoint })).rows).toEqual([{ n: 2n }]);
});
