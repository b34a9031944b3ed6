import { cp, readdir, rename } from "node:fs/promises";
import { withDetails } from "@tutti/stdx";
import { expect, test } from "vitest";
import { DatasetError } from "../../src/base/dataset-error.ts";
import { identifyWrites } from "../../src/files/commits/write-markers.ts";
import { findFiles } from "../../src/files/find-files.ts";
import { openWithFolder } from "../open-with-folder.ts";
import { stubS3 } from "./s3/stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);
const append = tutti.createDataFrame([{ day: "1", n: 1 }]).write.mode("append");

async function idsOf(pattern: string): Promise<readonly string[]> {
  return (await findFiles(pattern, { identifiesWrites: true })).flatMap(({ writeId }) => writeId ?? []);
}

test("the id of a write survives copies and later appends, and changes when its names are used again", async () => {
  const output = `${directory}/in`;
  await append.partitionBy("day").json(output);
  const first = await idsOf(output);
  expect(first).toHaveLength(1);
  await append.partitionBy("day").json(output);
  expect(await readdir(output)).toHaveLength(3);
  await cp(output, `${directory}/copy`, { recursive: true });
  for (const below of ["", "/day=1", "/*/*.json", "/day=1/part-0.json"])
    expect(await idsOf(`${directory}/copy${below}`)).toEqual(first);
  await rename(output, `${directory}/archive`);
  await append.partitionBy("day").json(output);
  expect(new Set([...first, ...(await idsOf(output))]).size).toBe(2);
});

test("an append to a bucket whose data files were archived has the same names, another id and one marker", async () => {
  await append.json("s3://lake/in");
  const first = await idsOf("s3://lake/in");
  store.objects.delete("lake/in/part-00000.json");
  await append.json("s3://lake/in");
  expect(new Set([...first, ...(await idsOf("s3://lake/in/part-00000.json"))]).size).toBe(2);
  expect(store.objects.size).toBe(3);
});

test("a file has no id if Windows or macOS denies the listing of its directory", async () => {
  const denied = withDetails(new DatasetError("unreadable", "EPERM"), { kind: "denied", by: "files" });
  const list = () => Promise.reject(denied);
  expect(await identifyWrites({ list }, ["out/day=1/part-0.json"])).toEqual([undefined]);
});
