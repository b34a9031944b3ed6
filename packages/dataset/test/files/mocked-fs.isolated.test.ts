import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { localFiles } from "../../src/files/local-files.ts";
import { readRange } from "../../src/files/read-file.ts";

vi.mock("node:fs");

it("reads small files in a test that mocks the synchronous functions of fs", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "mocked-fs-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = path.join(directory, "a.csv");
  await writeFile(file, "a,b");
  expect(await localFiles.look(file)).toMatchObject({ kind: "file", bytes: 3 });
  expect(String(await readRange(file, 0, 4))).toBe("a,b");
});
