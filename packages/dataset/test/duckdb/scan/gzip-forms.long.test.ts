import { truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();
/** It is longer than a sample. */
const first = gzipSync(`v,w\n${`1,${"x".repeat(500)}\n`.repeat(2000)}`, { level: 0 });

test.each([1, 512, 3_000_000])("a gzip member after %i zero bytes fails the read", async (count) => {
  const file = path.join(directory, `hole-${count}.csv.gz`);
  await writeFile(file, Buffer.concat([first, Buffer.alloc(count), gzipSync("2,y\n")]));
  await expect(tutti.read.csv(file).count()).rejects.toThrow("[unreadable]");
  await expect(tutti.read.text(file).count()).rejects.toThrow("[unreadable]");
  await expect(tutti.textFile(file).count()).rejects.toThrow("data follows the zero bytes");
});

test.each([9, 10, 3_000_000])("%i zero bytes at the end of a gzip file are padding", async (count) => {
  const file = path.join(directory, `padded-${count}.csv.gz`);
  await writeFile(file, Buffer.concat([first, gzipSync("2,y\n"), Buffer.alloc(count)]));
  expect(await tutti.textFile(file).count()).toBe(2002);
  expect(await tutti.read.csv(file).count()).toBe(2001);
  expect(await tutti.read.text(file).count()).toBe(2002);
  const json = path.join(directory, `padded-${count}.json.gz`);
  await writeFile(json, Buffer.concat([gzipSync('{"v":"x"}\n'), Buffer.alloc(count)]));
  expect(await tutti.read.json(json).collect()).toEqual([{ v: "x" }]);
});

test("other data after zero bytes fails the read, until the file is cut where the error says", async () => {
  const file = path.join(directory, "signed.csv.gz");
  await writeFile(file, Buffer.concat([first, Buffer.alloc(512), Buffer.from("SIGNATURE")]));
  await expect(tutti.textFile(file).count()).rejects.toThrow(`cut it to ${first.length} bytes`);
  await truncate(file, first.length);
  expect(await tutti.textFile(file).count()).toBe(2001);
});

test.each([
  ["the text flag", 1, ""],
  ["a comment", 16, "exported\0"],
])("frames read a gzip file whose header has %s", async (_, flag, field) => {
  const write = async (name: string, text: string): Promise<string> => {
    const packed = gzipSync(text);
    packed[3] = flag;
    const file = path.join(directory, `${flag}-${name}.gz`);
    await writeFile(file, Buffer.concat([packed.subarray(0, 10), Buffer.from(field), packed.subarray(10)]));
    return file;
  };
  expect(await tutti.read.csv(await write("a.csv", "v,w\n1,x\n")).collect()).toEqual([{ v: 1n, w: "x" }]);
  expect(await tutti.read.json(await write("a.json", '{"v":"x"}\n')).collect()).toEqual([{ v: "x" }]);
  expect(await tutti.read.text(await write("a.txt", "x\n")).collect()).toEqual([{ value: "x" }]);
});
