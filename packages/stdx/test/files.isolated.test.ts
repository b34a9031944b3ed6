import { fsync, fstatSync, statSync } from "node:fs";
import * as fs from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { makeDirectoryDurably, removeWithRetry, renameWithRetry, syncDirectory } from "../src/files/index.ts";

vi.mock("node:fs/promises", { spy: true });
vi.mock("node:fs", { spy: true });

const failure = (code: string) => Object.assign(new Error(code), { code });
let root = "";
beforeEach(async () => {
  root = await fs.mkdtemp(join(tmpdir(), "tutti-stdx-"));
});
afterEach(async () => {
  vi.resetAllMocks();
  await fs.rm(root, { recursive: true });
});

test.each(["EPERM", "EACCES", "EBUSY"])("a rename and a removal outlast a brief %s", async (code) => {
  await fs.writeFile(join(root, "a"), "");
  vi.mocked(fs.rename).mockRejectedValueOnce(failure(code));
  await renameWithRetry(join(root, "a"), join(root, "b"));
  expect(await fs.readdir(root)).toEqual(["b"]);
  vi.mocked(fs.rm).mockRejectedValueOnce(failure(code));
  await removeWithRetry(join(root, "b"));
  expect(await fs.readdir(root)).toEqual([]);
});

test("a rename fails at once for a missing file, and in the end for a file that stays busy", async () => {
  await expect(renameWithRetry(join(root, "a"), join(root, "b"))).rejects.toMatchObject({ code: "ENOENT" });
  expect(fs.rename).toHaveBeenCalledTimes(1);
  vi.mocked(fs.rename).mockRejectedValue(failure("EBUSY"));
  await expect(renameWithRetry(join(root, "a"), join(root, "b"))).rejects.toMatchObject({ code: "EBUSY" });
});

test("each new directory is synced into its parent, and an existing one costs no sync", async () => {
  const synced: number[] = [];
  vi.mocked(fsync).mockImplementation((fd, done) => {
    synced.push(fstatSync(fd).ino);
    done(null);
  });
  await makeDirectoryDurably(`${relative(".", root)}/a/b/c/`);
  await makeDirectoryDurably(join(root, "a", "b"));
  expect(synced).toEqual([join(root, "a", "b"), join(root, "a"), root].map((name) => statSync(name).ino));
});

test("a system that cannot sync directories is accepted, and a failing disk is not", async () => {
  vi.mocked(fs.open).mockRejectedValueOnce(failure("EPERM")).mockRejectedValueOnce(failure("EIO"));
  await syncDirectory(root);
  await expect(syncDirectory(root)).rejects.toMatchObject({ code: "EIO" });
});

test("a directory is synced although its handle cannot sync, as under Yarn's Plug'n'Play", async () => {
  const sync = (): Promise<never> => Promise.reject(new Error("Method not implemented."));
  const handle = Object.assign(await fs.open(root), { sync });
  vi.mocked(fs.open).mockResolvedValueOnce(handle);
  await syncDirectory(root);
  expect(fsync).toHaveBeenCalledTimes(1);
});
