import { cp, mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { connect } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test, vi } from "vitest";
import { StreamingContext, type DStream } from "../../src/dstream/index.ts";
import { createContext, decimal } from "../../src/index.ts";
import { stream } from "../../src/streaming/index.ts";
import { znodeSource } from "../../src/znodes/index.ts";
import { stubS3 } from "../files/s3/stub-s3.ts";

const tutti = createContext();
afterAll(() => tutti.close());
await stubS3(scratchFolder());

const totalsOf = (lines: DStream<string>) =>
  lines.map((line) => [line, 1] as const).updateStateByKey((ones, total: number = 0) => total + ones.length);

/** Runs one batch of a program, and returns its number and its rows. With `fails`, that batch is interrupted. */
async function runBatch(
  checkpoint: string | undefined,
  define: (ssc: StreamingContext) => DStream<unknown>,
  { fails = false, everyMs = 1e6 } = {},
): Promise<unknown[]> {
  const ssc = new StreamingContext(tutti, { everyMs, checkpoint });
  const seen: unknown[] = [];
  define(ssc).foreachRDD(async (rdd, batch) => {
    seen.push(batch, ...(await rdd.collect()));
    if (fails) throw new Error("interrupted");
    ssc.stop().catch(() => undefined);
  });
  ssc.start();
  await (fails ? expect(ssc.finished).rejects.toThrow("interrupted") : ssc.finished);
  return seen;
}

/** A folder with an input directory, and a program that counts its lines. */
async function openFolder(folder: string = scratchFolder()) {
  const input = path.join(folder, "in");
  await mkdir(input, { recursive: true });
  const add = (line: string) => writeFile(path.join(input, line), `${line}\n`);
  const define = (ssc: StreamingContext) => totalsOf(ssc.textFileStream(input).window(2e6));
  return { folder, input, checkpoint: path.join(folder, "checkpoint"), add, define };
}

/** Returns the files of a checkpoint with their contents, without its lease. */
async function filesOf(checkpoint: string): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const name of await readdir(checkpoint, { recursive: true })) {
    const file = path.join(checkpoint, name);
    if (!name.startsWith("owners") && (await stat(file)).isFile()) files.set(name, await readFile(file, "latin1"));
  }
  return files;
}

test.each(["disk", "bucket"])("an interrupted batch keeps its files, and saves each line once: %s", async (kind) => {
  const { folder, input, add } = await openFolder();
  const root = kind === "disk" ? folder : "s3://lake/saved";
  const define = (ssc: StreamingContext) => {
    const lines = ssc.textFileStream(input);
    lines.saveAsTextFiles(`${root}/out/lines`);
    return totalsOf(lines.window(2e6)).transform((rdd) => rdd.sortByKey());
  };
  await add("a");
  expect(await runBatch(`${root}/checkpoint`, define, { fails: true })).toEqual([0, ["a", 1]]);
  await add("b");
  expect(await runBatch(`${root}/checkpoint`, define)).toEqual([0, ["a", 1]]);
  await rm(path.join(input, "a"));
  expect(await runBatch(`${root}/checkpoint`, define)).toEqual([1, ["a", 2], ["b", 1]]);
  expect(await tutti.textFile(`${root}/out/lines-*`).collect()).toEqual(["a", "b"]);
});

test("a repeated batch does not adopt a directory of another checkpoint or program", async () => {
  const { folder, input, checkpoint, add } = await openFolder();
  const define = (ssc: StreamingContext) => {
    const lines = ssc.textFileStream(input);
    lines.saveAsTextFiles(`${folder}/lines`);
    return lines;
  };
  await add("a");
  await runBatch(checkpoint, define, { fails: true });
  await expect(runBatch(`${folder}/other`, define)).rejects.toMatchObject({ code: "output-exists" });
  await rm(`${folder}/lines-0`, { recursive: true });
  await tutti.parallelize(["foreign"]).saveAsTextFile(`${folder}/lines-0`);
  await expect(runBatch(checkpoint, define)).rejects.toMatchObject({ code: "output-exists" });
  expect(await tutti.textFile(`${folder}/lines-0`).collect()).toEqual(["foreign"]);
});

test("with deletesRead, a znode stays until its batch is committed", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await session.ensurePath("/in");
  await session.create("/in/a", "a");
  const checkpoint = scratchFolder();
  const define = (ssc: StreamingContext) =>
    totalsOf(ssc.receiverStream(znodeSource(session, "/in", { deletesRead: true })).map(({ value }) => value));
  await runBatch(checkpoint, define, { fails: true });
  expect(await session.children("/in")).toEqual(["a"]);
  expect(await runBatch(checkpoint, define)).toEqual([0, ["a", 1]]);
  expect(await session.children("/in")).toEqual([]);
  expect(await runBatch(checkpoint, define)).toEqual([1, ["a", 1]]);
  expect(await runBatch(checkpoint, define)).toEqual([2, ["a", 1]]);
});

test("a state keeps the kinds of its values, and an unregistered class is rejected", async () => {
  const dictionary = Object.assign(Object.create(null) as object, { a: 1 });
  const values = [
    new Map([[1n, new Set([new Date(5)])]]),
    decimal("1.50"),
    Buffer.from("a"),
    NaN,
    [undefined],
    dictionary,
  ];
  const keeping = (first: unknown) => (ssc: StreamingContext) =>
    ssc.queueStream([[[new Date(0), first] as const]]).updateStateByKey(([given], state: unknown) => state ?? given);
  for (const value of values) {
    const checkpoint = scratchFolder();
    await runBatch(checkpoint, keeping(value));
    const [, [key, state]] = (await runBatch(checkpoint, keeping(0))) as [number, [Date, object]];
    expect([key, state]).toStrictEqual([new Date(0), value]);
    expect(Object.getPrototypeOf(state)).toBe(Object.getPrototypeOf(value));
  }
  await expect(runBatch(scratchFolder(), keeping(new URL("x://a")))).rejects.toThrow(/URL.*registerClass.*each state/);
});

/** A program that counts the lines of a source which cannot repeat them. `extra` is a further property of each row. */
const receiving = (line: string, extra?: unknown) => (ssc: StreamingContext) => {
  const source = { isReplayable: false, latest: async (after = 0) => after + 1, read: async () => [{ line, extra }] };
  return totalsOf(ssc.receiverStream(source).map((row) => String(row["line"])));
};

test("an interrupted batch runs again with its rows, although its source cannot repeat them", async () => {
  const checkpoint = scratchFolder();
  await runBatch(checkpoint, receiving("a"));
  for (const line of ["b", "unread"]) await runBatch(checkpoint, receiving(line), { fails: true });
  const warnings = await collectWarnings(async () =>
    expect(new Set(await runBatch(checkpoint, receiving("unread")))).toEqual(new Set([1, ["a", 1], ["b", 1]])),
  );
  expect(warnings.join()).not.toContain("has lost");
  expect(await readdir(`${checkpoint}/inputs`)).toEqual([]);
});

test("such a batch loses its rows with a warning only if they were removed, or cannot be stored", async () => {
  const checkpoint = scratchFolder();
  await runBatch(checkpoint, receiving("bad"), { fails: true });
  await rm(`${checkpoint}/inputs`, { recursive: true });
  const restart = async () => (await collectWarnings(() => runBatch(checkpoint, receiving("a")))).join();
  expect(await restart()).toMatch(/batch 0 .* lost 1 rows.*removed/);
  await runBatch(checkpoint, receiving("b", new URL("x://a")), { fails: true });
  expect(await restart()).toMatch(/batch 1 .* lost 1 rows.*registerClass/);
});

test("a second context is rejected while the first one runs", async () => {
  const { checkpoint, define } = await openFolder();
  const first = new StreamingContext(tutti, { everyMs: 1e6, checkpoint });
  const isRunning = Promise.withResolvers<unknown>();
  define(first).foreachRDD(isRunning.resolve);
  first.start();
  await isRunning.promise;
  await expect(runBatch(checkpoint, define)).rejects.toThrow(/is running .*checkpoint/);
  await first.stop();
  expect(await runBatch(checkpoint, define)).toEqual([1]);
});

test("a changed program is rejected, and changes nothing", async () => {
  const { folder, input, checkpoint, add, define } = await openFolder();
  await add("a");
  await runBatch(checkpoint, define);
  const before = await filesOf(checkpoint);
  const changes: ((ssc: StreamingContext) => DStream<unknown>)[] = [
    (ssc) => totalsOf(ssc.textFileStream(input).window(3e6)),
    (ssc) => totalsOf(ssc.textFileStream(input).window(2e6, 2e6)),
    (ssc) => totalsOf(ssc.textFileStream(input)).window(2e6),
    (ssc) => totalsOf(ssc.textFileStream(folder).window(2e6)),
    (ssc) => ssc.textFileStream(input).window(2e6),
    (ssc) => define(ssc).union(ssc.queueStream([])),
  ];
  for (const changed of changes) await expect(runBatch(checkpoint, changed)).rejects.toThrow("another program");
  await expect(runBatch(checkpoint, define, { everyMs: 2e6 })).rejects.toThrow("everyMs was 1000000");
  const query = stream(tutti)
    .text(input)
    .writeTo(() => undefined, { checkpoint });
  await expect(query).rejects.toThrow("dstream-v1");
  expect(await filesOf(checkpoint)).toEqual(before);
  expect(await runBatch(checkpoint, (ssc) => define(ssc).mapValues((total) => -total))).toEqual([1, ["a", -2]]);
});

test("a checkpoint continues with the glob that the error about a subdirectory asks for", async () => {
  const { input, checkpoint, add } = await openFolder();
  const reading = (files: string) => (ssc: StreamingContext) => totalsOf(ssc.textFileStream(files));
  await add("a.txt");
  await runBatch(checkpoint, reading(input));
  await mkdir(path.join(input, "archive"));
  for (const name of ["archive/old.txt", "b.txt"]) await add(name);
  await expect(runBatch(checkpoint, reading(input))).rejects.toThrow("has subdirectories");
  const rows = await runBatch(checkpoint, reading(path.join(input, "*.txt")));
  expect(new Set(rows)).toEqual(new Set([1, ["a.txt", 1], ["b.txt", 1]]));
});

const lengthsOf = (lines: DStream<string>) =>
  lines
    .map((line) => [line, line.length] as const)
    .updateStateByKey((news, total: number = 0) => total + (news[0] ?? 0));

test("a deploy in which two states have changed places is rejected", async () => {
  const { input, checkpoint, add } = await openFolder();
  const inOrder = (first: typeof totalsOf, second: typeof totalsOf) => (ssc: StreamingContext) => {
    const lines = ssc.textFileStream(input);
    return first(lines).union(second(lines));
  };
  await add("abc");
  await runBatch(checkpoint, inOrder(totalsOf, lengthsOf));
  await expect(runBatch(checkpoint, inOrder(lengthsOf, totalsOf))).rejects.toThrow("changed places");
  const warnings = await collectWarnings(async () =>
    expect(await runBatch(checkpoint, inOrder(totalsOf, lengthsOf))).toEqual([1, ["abc", 1], ["abc", 3]]),
  );
  expect(warnings).toEqual([]);
});

const windowCalls = {
  window: (lines: DStream<string>) => lines.window(3e6).count(),
  countByWindow: (lines: DStream<string>) => lines.countByWindow(3e6),
  countByValueAndWindow: (lines: DStream<string>) => lines.countByValueAndWindow(3e6),
  reduceByWindow: (lines: DStream<string>) => lines.reduceByWindow((left, right) => (left > right ? left : right), 3e6),
};

/** Runs one batch of two lines, and returns a function that runs the next batch with any call. */
async function storeWindow(name: keyof typeof windowCalls) {
  const { input, checkpoint, add } = await openFolder();
  for (const line of ["a", "b"]) await add(line);
  const deploy = (next: typeof name) => runBatch(checkpoint, (ssc) => windowCalls[next](ssc.textFileStream(input)));
  await deploy(name);
  return deploy;
}

test.each([
  ["window", "countByWindow"],
  ["window", "countByValueAndWindow"],
  ["countByWindow", "window"],
  ["countByValueAndWindow", "countByWindow"],
  ["reduceByWindow", "window"],
] as const)("a deploy that turns %s into %s is rejected, because the stored rows do not fit", async (before, after) => {
  const deploy = await storeWindow(before);
  await expect(deploy(after)).rejects.toMatchObject({ code: "schema-mismatch" });
  expect((await deploy(before))[0]).toBe(1);
});

test("a deploy may change the call of a window that has stored no rows", async () => {
  const { input, checkpoint, add } = await openFolder();
  await add("a");
  await runBatch(checkpoint, (ssc) => ssc.textFileStream(input).window(1e6).count());
  await add("b");
  expect(await runBatch(checkpoint, (ssc) => ssc.textFileStream(input).countByWindow(1e6))).toEqual([1, 1]);
});

test("a deploy that reduces the stored rows of a window continues", async () => {
  const deploy = await storeWindow("window");
  expect(await deploy("reduceByWindow")).toEqual([1, "b"]);
});

test("a file with invalid UTF-8 is read, beside the other files of its batch", async () => {
  const { input, checkpoint, add } = await openFolder();
  await add("a");
  await writeFile(path.join(input, "latin"), Buffer.from("caf\xe9\ntea\n", "latin1"));
  const sorted = (ssc: StreamingContext) => ssc.textFileStream(input).transform((rdd) => rdd.sortBy((line) => line));
  expect(await runBatch(checkpoint, sorted)).toEqual([0, "a", "caf\ufffd", "tea"]);
});

test("an interrupted batch fails for a file that was removed, until an empty one takes its place", async () => {
  const { input, checkpoint, add, define } = await openFolder();
  await add("a");
  await add("b");
  await runBatch(checkpoint, define, { fails: true });
  await rm(path.join(input, "a"));
  await expect(runBatch(checkpoint, define)).rejects.toThrow("was removed before textFileStream read it");
  await writeFile(path.join(input, "a"), "");
  expect(await runBatch(checkpoint, define)).toEqual([0, ["b", 1]]);
});

test("a context that has lost its checkpoint notes no further file in it", async () => {
  const { input, checkpoint, add, define } = await openFolder();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const ssc = new StreamingContext(tutti, { everyMs: 1e6, checkpoint });
  const isInOutput = Promise.withResolvers<void>();
  const output = Promise.withResolvers<void>();
  define(ssc).foreachRDD(() => {
    isInOutput.resolve();
    return output.promise;
  });
  ssc.start();
  await isInOutput.promise;
  // A successor fences this context in the same way.
  await rm(path.join(checkpoint, "owners", "0"));
  const before = await filesOf(checkpoint);
  await add("a");
  await vi.advanceTimersByTimeAsync(1e6);
  // Counting the rows of the same directory takes longer than the look of the source.
  await tutti.read.text(input).count();
  output.resolve();
  await expect(ssc.finished).rejects.toMatchObject({ code: "output-exists" });
  const notesOf = (files: Map<string, string>) => [...files.keys()].filter((name) => name.startsWith("sources"));
  expect(notesOf(await filesOf(checkpoint))).toEqual(notesOf(before));
});

test("each missing or damaged file of a checkpoint causes an error, and changes nothing", async () => {
  const { folder, checkpoint, add, define } = await openFolder();
  for (const line of ["a", "b", "c"]) {
    await add(line);
    await runBatch(checkpoint, define);
  }
  const damages = [
    (file: string) => rm(file),
    (file: string) => writeFile(file, ""),
    async (file: string) =>
      writeFile(
        file,
        (await readFile(file)).map((byte, at, all) => (at === all.length >> 1 ? byte ^ 1 : byte)),
      ),
  ];
  const names = [...(await filesOf(checkpoint)).keys()];
  expect(new Set(names.map((name) => name.split(path.sep)[0]))).toEqual(
    new Set(["metadata", "offsets", "commits", "rows", "sources"]),
  );
  for (const name of names) {
    for (const damage of damages) {
      const copy = path.join(folder, "copy");
      await rm(copy, { recursive: true, force: true });
      await cp(checkpoint, copy, { recursive: true });
      await damage(path.join(copy, name));
      const before = await filesOf(copy);
      await expect(runBatch(copy, define), name).rejects.toMatchObject({ code: "unreadable" });
      expect(await filesOf(copy)).toEqual(before);
    }
  }
});

test("a checkpoint keeps only the files of its last batch, and can move together with its input", async () => {
  const { folder, checkpoint, add, define } = await openFolder(path.join(scratchFolder(), "old"));
  await add("a");
  for (let batch = 0; batch < 4; batch += 1) await runBatch(checkpoint, define);
  const names = [...(await filesOf(checkpoint)).keys()].filter((name) => !name.startsWith("sources"));
  expect(names.map((name) => name.replace(/-.*/, "")).sort()).toEqual(
    ["commits/3", "metadata", "offsets/0", "offsets/3", "rows/1"].map((name) => path.normalize(name)),
  );
  await rename(folder, `${folder}-new`);
  const moved = await openFolder(`${folder}-new`);
  expect(await runBatch(moved.checkpoint, moved.define)).toEqual([4, ["a", 2]]);
});
