import { appendFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { chunkBytes, openReader } from "../../src/files/read-file.ts";

async function open(content: string) {
  const file = path.join(scratchFolder(), "small.txt");
  writeFileSync(file, content);
  const reader = await openReader(file);
  onTestFinished(() => reader.close());
  return { file, reader };
}

test("a chunk of a small file takes no more memory than the file", async () => {
  const { reader } = await open("a line\n");
  const chunk = await reader.read(2, chunkBytes);
  expect(String(chunk)).toBe("line\n");
  expect(chunk.buffer.byteLength).toBeLessThan(10);
  expect(await reader.read(100, chunkBytes)).toHaveLength(0);
});

test("a reader gets the bytes that were appended after its first read", async () => {
  const { file, reader } = await open("one\n");
  await reader.read(0, chunkBytes);
  appendFileSync(file, "two\nthree\n");
  expect(String(await reader.read(0, chunkBytes))).toBe("one\ntwo\nthree\n");
});
