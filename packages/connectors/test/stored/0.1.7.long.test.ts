import { globSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { col, createContext } from "@tutti/dataset";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { deltaTable } from "../../src/delta/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.7.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));
const at = (name: string): string => path.join(stored, name);

test("a Delta checkpoint of release 0.1.7 with only typed statistics has all files, and skips some", async () => {
  await using tutti = createContext();
  const ids = () => tutti.read.from(deltaTable(at("delta-parsed"))).select("id");
  expect(await ids().orderBy("id").collect()).toEqual([{ id: 1n }, { id: 2n }, { id: 3n }]);
  for (const file of globSync(at("delta-parsed/part=1/*.parquet"))) writeFileSync(file, "");
  expect(await ids().filter(col("id").eq(2)).collect()).toEqual([{ id: 2n }]);
});

test("the void columns that release 0.1.7 has left out of Delta's files are NULL", async () => {
  await using tutti = createContext();
  const rows = await tutti.read.from(deltaTable(at("delta-void"))).collect();
  expect(rows).toEqual([{ id: 1, nothing: null, s: { a: 2, nothing: null } }]);
});
