import path from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import type { FileEntry } from "../../../src/files/file-access.ts";
import type { Listing } from "../../../src/files/paths/listing.ts";
import { formatPartitionName, parsePartitionName } from "../../../src/files/paths/partition-name.ts";
import { selectFiles } from "../../../src/files/paths/select-files.ts";

const partitions: Readonly<Record<string, object>> = {
  "day=1": { name: "day", value: "1" },
  "day=NULL": { name: "day", value: "NULL" },
  "_id=__HIVE_DEFAULT_PARTITION__": { name: "_id", value: null },
  "a%20b=K%C3%B6ln": { name: "a b", value: "Köln" },
};
const hiddenDirectories = ["_temporary", ".day=1.pending"];
const hiddenFiles = ["_SUCCESS", ".a.csv.crc", "day=1_$folder$", "b.csv._COPYING_"];
const directoryNames = fc.constantFrom(...Object.keys(partitions), ...hiddenDirectories, "may", "out.csv");
const fileNames = fc.constantFrom("a.csv", "b.txt", "k=v.csv", ...hiddenFiles);
const trees = fc.uniqueArray(
  fc
    .tuple(fc.array(directoryNames, { maxLength: 3 }), fileNames)
    .map(([directories, file]) => [...directories, file].join("/")),
  { maxLength: 12 },
);

function listingOf(files: readonly string[]): Listing {
  const entriesOf = (directory: string): FileEntry[] => {
    const prefix = directory === "" ? "" : `${directory}/`;
    const inside = files.filter((file) => file.startsWith(prefix)).map((file) => file.slice(prefix.length).split("/"));
    const kinds = new Map(
      inside.map(([name = "", ...rest]) => [name, rest.length > 0 ? "directory" : "file"] as const),
    );
    return Array.from(kinds, ([name, kind]) => ({ name, kind }));
  };
  return { entriesOf, textOf: () => "" };
}

function isVisible(file: string): boolean {
  return !file.split("/").some((part) => hiddenDirectories.includes(part) || hiddenFiles.includes(part));
}

test("a directory means each visible file once with its partition values, or reports the directory that it skips", () => {
  const property = fc.property(trees, fc.boolean(), (tree, isRecursive) => {
    const visible = tree.filter(isVisible);
    const takesAll = isRecursive && visible.every((file) => file.includes("/"));
    const wanted = visible.filter((file) => takesAll || !/^(may|out\.csv)\//.test(file));
    const { files, skipped } = selectFiles(listingOf(tree), { isRecursive, isRaw: false });
    expect(files.map(({ name }) => name).sort()).toEqual(wanted.toSorted());
    for (const { name, partition } of files)
      expect(partition).toEqual(name.split("/").flatMap((part) => partitions[part] ?? []));
    for (const file of visible) expect(skipped.includes(file.split("/")[0] ?? "")).toBe(!wanted.includes(file));
    expect(selectFiles(listingOf(tree.toReversed()), { isRecursive, isRaw: false }).files).toEqual(files);
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

test("a glob means visible files at or below its matches, each once, and loses none without a report", () => {
  const patterns = fc.constantFrom("*", "*.csv", "day=*", "*/*.csv", "*/*", "**/*.csv", "**");
  const property = fc.property(trees, patterns, (tree, pattern) => {
    const prefixesOf = (file: string): string[] =>
      file.split("/").map((_, depth, parts) => parts.slice(0, depth + 1).join("/"));
    const matches = [...new Set(tree.flatMap(prefixesOf))].filter((name) => path.posix.matchesGlob(name, pattern));
    const { files, skipped } = selectFiles(listingOf(tree), {
      glob: { pattern, matches },
      isRecursive: true,
      isRaw: false,
    });
    const names = files.map(({ name }) => name);
    const covered = tree.filter((file) => isVisible(file) && prefixesOf(file).some((name) => matches.includes(name)));
    expect(names.toSorted()).toEqual(covered.filter((file) => names.includes(file)).sort());
    for (const file of covered.filter((one) => !names.includes(one))) {
      expect(matches).not.toContain(file);
      expect(prefixesOf(file).some((name) => skipped.includes(name))).toBe(true);
    }
  });
  fc.assert(property, { seed: 1, numRuns: 200 });
});

test("every partition value survives as the name of one visible directory", () => {
  const strings = fc.string({
    unit: fc.constantFrom(..."aö€😀 =%/\\.+_\n41C3".split(/(?:)/u), "__HIVE_DEFAULT_PARTITION__"),
    maxLength: 4,
  });
  const property = fc.property(strings.filter(Boolean), fc.option(strings), (name, value) => {
    const directory = formatPartitionName({ name, value });
    expect(directory).toMatch(/^[^./\\\n][^/\\\n]*$/);
    expect(parsePartitionName(directory)).toEqual({ name, value });
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test("escapes that are not UTF-8 are single characters as in Hive, and a lone percent sign stays", () => {
  expect(["t=K%F6ln", "t=100%", "t=a+b=c"].map((name) => parsePartitionName(name)?.value)).toEqual([
    "Köln",
    "100%",
    "a+b=c",
  ]);
});
