// Runs four jobs here and on Hadoop's own engine, and compares their files: `npm run test:interop -- hadoop`.
import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createPrng } from "@tutti/stdx";
import { createTally } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";
import { mapReduce, type Emit } from "../../../src/mapreduce/index.ts";
import { fetchHadoop } from "../../files/hdfs/start-hdfs.ts";

const fetched = fetchHadoop();
const directory = await mkdtemp(path.join(tmpdir(), "tutti-hadoop-"));
const file = path.join(directory, "lines.txt");
const prng = createPrng(11);
const word = (): string => `w${prng.nextBelow(60)}`;
await writeFile(file, Array.from({ length: 3000 }, () => `${word()} ${word()} ${word()}\n`).join(""));

const source = path.join(import.meta.dirname, "Jobs.java");
for (const [program, args] of [
  ["javac", ["-d", directory, "-cp", fetched.classPath, source]],
  ["java", ["-cp", `${directory}:${fetched.classPath}`, "Jobs", file, path.join(directory, "hadoop")]],
] as const) {
  const { status, stderr } = spawnSync(program, args, { encoding: "utf8" });
  assert.equal(status, 0, stderr);
}

const tutti = createContext({ threads: 2 });
const input = tutti.textFile(file, { partitionCount: 3 });
const sum = (key: string, counts: readonly number[], emit: Emit<string, number>): void =>
  emit(
    key,
    counts.reduce((a, b) => a + b, 0),
  );

const jobs: Readonly<Record<string, (output: string) => Promise<unknown>>> = {
  count: (output) =>
    mapReduce(tutti, {
      input,
      map(line, emit: Emit<string, number>) {
        for (const one of line.split(" ")) emit(one, 1);
      },
      combine: sum,
      reduce: sum,
      output,
    }),
  sort: (output) =>
    mapReduce(tutti, {
      input,
      map: (line, emit: Emit<readonly [string, string], string>) => emit([line.split(" ")[0] ?? "", line], line),
      group: ([first]) => first,
      reduce: ([first], lines, emit: Emit<string, string>) => emit(first, lines.join("|")),
      output,
    }),
  join: (output) =>
    mapReduce(tutti, {
      input,
      map(line, emit: Emit<string, readonly [string, string]>) {
        const [key = "", left = "", right = ""] = line.split(" ");
        emit(key, ["left", left]);
        emit(key, ["right", right]);
      },
      reduce(key, sides, emit: Emit<string, string>) {
        const of = (side: string): string[] => sides.flatMap(([name, value]) => (name === side ? [value] : [])).sort();
        const right = of("right");
        for (const one of of("left")) for (const other of right) emit(key, `${one} ${other}`);
      },
      output,
    }),
  index: (output) =>
    mapReduce(tutti, {
      input,
      map(line, emit: Emit<string, string>) {
        const words = line.split(" ");
        for (const one of words) emit(one, words[0] ?? "");
      },
      reduce: (key, places, emit: Emit<string, string>) => emit(key, [...new Set(places)].sort().join(",")),
      output,
    }),
};

const tally = createTally();
for (const [name, run] of Object.entries(jobs)) {
  const output = path.join(directory, "tutti", name);
  await run(output);
  const [ours, theirs] = await Promise.all(
    [output, path.join(directory, "hadoop", name)].map((one) => readFile(path.join(one, "part-r-00000"), "utf8")),
  );
  tally.record(name, ours === theirs ? undefined : "the files differ");
}
await tutti.close();
await rm(directory, { recursive: true });
process.exit(tally.finish());
