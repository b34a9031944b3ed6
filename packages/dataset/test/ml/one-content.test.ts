import { copyFileSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createContext, type DataFrame } from "../../src/index.ts";
import { withOneContent } from "../../src/ml/data/one-content.ts";

const root = scratchFolder();
const draft = path.join(root, "draft.parquet");
const tutti = createContext();
beforeAll(() => tutti.rangeFrame(3).write.parquet(draft, { singleFile: true }));
afterAll(() => tutti.close());

const reading = { names: ["id"], isOptimistic: true };

/** Returns a new table of three rows, and the function that adds three more. It returns the name of their file. */
function createTable(name: string): { directory: string; add: () => string } {
  const directory = path.join(root, name);
  let fileCount = 0;
  mkdirSync(path.join(directory, "day=1"), { recursive: true });
  const add = (): string => {
    const file = path.join(directory, "day=1", `${(fileCount += 1)}.parquet`);
    copyFileSync(draft, file);
    return file;
  };
  add();
  return { directory, add };
}

test("an optimistic fit reads Parquet files that stay the same without a cache, and runs once", async () => {
  const frame = tutti.read.parquet(createTable("same").directory);
  const given: DataFrame[] = [];
  expect(await withOneContent(frame, reading, (rows) => (given.push(rows), rows.count()))).toBe(3);
  expect(given.map((rows) => rows === frame)).toEqual([true]);
});

test.each([
  { what: "a file arrives", pattern: "", isRemoved: false, fails: false },
  { what: "a file comes and goes", pattern: "", isRemoved: true, fails: false },
  { what: "a new file fails the first fit", pattern: "", isRemoved: false, fails: true },
  { what: "a file arrives for a wildcard", pattern: "*/*.parquet", isRemoved: false, fails: false },
])("an optimistic fit sees one content if $what", async ({ what, pattern, isRemoved, fails }) => {
  const { directory, add } = createTable(what);
  const gain = await withOneContent(tutti.read.parquet(path.join(directory, pattern)), reading, async (rows) => {
    const before = await rows.count();
    const file = add();
    const after = await rows.count();
    if (isRemoved) rmSync(file);
    if (fails && after > before) throw new Error("an unseen label");
    return after - before;
  });
  expect(gain).toBe(0);
});

test("an optimistic fit reports its own error if no file has changed", async () => {
  const frame = tutti.read.parquet(createTable("failing").directory);
  let callCount = 0;
  const fit = () => Promise.reject(new Error(`call ${(callCount += 1)}`));
  await expect(withOneContent(frame, reading, fit)).rejects.toThrow("call 1");
});

test("an optimistic fit gets a cache if its query may choose other rows of the same files", async () => {
  const all: DataFrame = tutti.read.parquet(createTable("chosen").directory);
  for (const frame of [all.limit(2), all.dropDuplicates("day"), all.sample(0.5)])
    expect(await withOneContent(frame, reading, (rows) => Promise.resolve(rows === frame))).toBe(false);
});

test.each([false, true])(
  "a fit sees one content of a frame whose cache is gone, optimistic: %s",
  async (isOptimistic) => {
    const { directory, add } = createTable(`unpersisted ${isOptimistic}`);
    const frame = tutti.read.parquet(directory).cache();
    await frame.count();
    await frame.unpersist();
    const gain = await withOneContent(frame, { ...reading, isOptimistic }, async (rows) => {
      const before = await rows.count();
      add();
      return (await rows.count()) - before;
    });
    expect(gain).toBe(0);
  },
);
