import { writeFileSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { planTextSplits } from "../../src/formats/text/text.ts";
import { CacheVersions } from "../../src/rdd/planning/cache-versions.ts";

test("a cache gets a new version if its last job has cut a file before that changed", async () => {
  const file = path.join(scratchFolder(), "lines.txt");
  const source = { kind: "text", path: file, partitionsMin: 2 } as const;
  const cache = { kind: "persist", input: source, key: "lines", keepIn: "disk" } as const;
  const { signal } = new AbortController();
  const versions = new CacheVersions();
  const versionWith = async (splits: readonly unknown[]) => {
    const plan = { kept: new Map<string, number>(), splits: new Map([[source, splits]]) };
    return versions.assign(cache, await versions.list(cache, plan, signal));
  };
  writeFileSync(file, "a\n".repeat(10));
  const early = await planTextSplits(file, source, signal);
  writeFileSync(file, "a\n".repeat(20));

  const stale = await versionWith(early);
  const fresh = await versionWith(await planTextSplits(file, source, signal));

  expect(fresh).not.toBe(stale);
  expect(await versionWith(await planTextSplits(file, source, signal))).toBe(fresh);
});

test("a cache keeps its version as long as the cache below it does, and has none after a step that mixes rows", () => {
  const input = { kind: "rows", partitions: [] } as const;
  const lower = { kind: "persist", input, key: "lower", keepIn: "disk" } as const;
  const upper = { ...lower, input: lower, key: "upper" };
  const versions = new CacheVersions();
  const assignBoth = () => [lower, upper].map((cache) => versions.assign(cache, new Map()));
  const first = assignBoth();
  expect(assignBoth()).toEqual(first);
  versions.forget("lower");
  expect([versions.has("lower"), versions.has("upper"), ...versions.keys()]).toEqual([false, true, "upper"]);
  expect(new Set([...first, ...assignBoth()]).size).toBe(4);

  expect(versions.assign({ ...lower, input: { kind: "zipWithIndex", input } }, new Map())).toBeUndefined();
  expect(versions.assign(upper, new Map())).toBeUndefined();
  expect([...versions.keys()]).toEqual([]);
});

test("the files of a complete cache, and files outside of a cache, are not listed", async () => {
  const source = { kind: "objects", path: path.join(scratchFolder(), "missing") } as const;
  const cache = { kind: "persist", input: source, key: "kept", keepIn: "disk" } as const;
  const plan = { kept: new Map([["kept", 1]]), splits: new Map() };
  const lineage = { kind: "zip", input: source, other: cache } as const;
  expect(await new CacheVersions().list(lineage, plan, new AbortController().signal)).toEqual(new Map());
});
