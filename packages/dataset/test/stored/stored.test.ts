import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const tutti = createContext({ timeZone: "UTC" });
let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.0.json", import.meta.url));
});
afterAll(async () => {
  await tutti.close();
  await rm(stored, { recursive: true });
});

const rowOf = (index: number) => ({
  id: index,
  name: `n${index}`,
  big: BigInt(index) * 10_000_000_000n,
  at: new Date(Date.UTC(2026, 0, 1, index)),
  list: [index, null, "x"],
  map: new Map([[index, "v"]]),
  bytes: Uint8Array.of(index),
});
type StoredRow = ReturnType<typeof rowOf>;
const rows = Array.from({ length: 100 }, (_, index) => rowOf(index));

test("object files of release 0.1.0 give the same values", async () => {
  expect(await tutti.objectFile<StoredRow>(path.join(stored, "objects")).collect()).toEqual(rows);
});

test("a checkpoint of release 0.1.0 gives the same values", async () => {
  const pairs = await tutti.objectFile<readonly [number, StoredRow]>(path.join(stored, "checkpoint")).collect();
  expect(pairs.map(([, row]) => row).toSorted((left, right) => left.id - right.id)).toEqual(rows);
});

test("text files of release 0.1.0 give the same lines", async () => {
  expect(await tutti.textFile(path.join(stored, "text")).collect()).toEqual(["a", "b", "ü"]);
});

test.each(["parquet", "csv", "json"] as const)("%s files of release 0.1.0 give the same rows", async (format) => {
  const frame = tutti.read[format](path.join(stored, format)).select("id", "name").orderBy("id");
  const found = (await frame.collect()) as readonly { readonly id: bigint | number; readonly name: string }[];
  expect(found.map(({ id, name }) => ({ id: Number(id), name }))).toEqual(rows.map(({ id, name }) => ({ id, name })));
});
