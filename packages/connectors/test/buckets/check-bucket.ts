import { strict as assert } from "node:assert";
import { createHash, randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { registerHooks } from "node:module";
import { tmpdir } from "node:os";
import { buffer } from "node:stream/consumers";
import { inspect } from "node:util";
import { createContext } from "@tutti/dataset";
import { checkCommitCuts, collectWarnings, fetchFromNpm, startCuttingProxy, type Tally } from "@tutti/testkit";
import type { ObjectStore } from "../../../dataset/src/files/buckets/object-store.ts";
import { locate } from "../../../dataset/src/files/location.ts";
import { chunksOfWhole, openWriter } from "../../../dataset/src/files/read-file.ts";
import { cloudVariables } from "../../../dataset/test/files/buckets/serve-replies.ts";
import { fileChecks } from "../../../dataset/test/files/store-checks.ts";
import { deltaTable } from "../../src/delta/index.ts";
import { checkDeltaStore } from "../delta/check-delta-store.ts";
import { cases } from "../publishing/places.ts";
import { writers, type Visit } from "../publishing/writers.ts";

export const scratch: string = mkdtempSync(`${tmpdir()}/tutti-buckets-`);
process.on("exit", () => rmSync(scratch, { recursive: true, force: true }));

/** Replaces all variables of the clouds. */
export function useVariables(variables: Readonly<Record<string, string>>): void {
  for (const name of cloudVariables()) delete process.env[name];
  Object.assign(process.env, variables);
}

/** Installs an optional peer for this process. From then on, the variables must always name explicit credentials. */
export function useLibrary(name: string, version: string): void {
  const url = fetchFromNpm(name, version);
  registerHooks({ resolve: (specifier, context, next) => next(specifier === name ? url : specifier, context) });
}

/** Asserts that some work fails with a remedy, and that neither the error nor its causes have a secret. */
export async function assertRemedy(work: Promise<unknown>, remedy: RegExp, secret: string): Promise<void> {
  await assert.rejects(work, remedy);
  await work.catch((thrown: unknown) => assert.ok(!inspect(thrown, { depth: 10 }).includes(secret)));
}

/** The checks of every change. */
export async function checkSample(tally: Tally, root: string): Promise<void> {
  await using tutti = createContext();
  await tally.check("the emulator enforces conditions, also between concurrent writes", async () => {
    const { files, path: name } = locate(`${root}/conditions`);
    const race = async (expected: string | undefined): Promise<string[]> => {
      const write = () => (files as ObjectStore).service.putIf({ name, content: "a", expected, writer: randomUUID() });
      const responses = await Promise.all([write(), write(), write()]);
      return responses.filter(({ status }) => status !== 412).map(({ headers }) => String(headers.etag));
    };
    const created = await race(undefined);
    assert.deepEqual([created.length, (await race(created[0])).length, (await race(created[0])).length], [1, 1, 0]);
  });
  await tally.check("a partitioned directory is overwritten, and read by a glob", async () => {
    const output = `${root}/a b%+é&'`;
    for (const n of [1, 2])
      await tutti
        .createDataFrame([{ n, day: n }])
        .write.mode("overwrite")
        .partitionBy("day")
        .parquet(output);
    assert.deepEqual(await tutti.read.parquet(`${output}/*/*.parquet`).select("n").collect(), [{ n: 2 }]);
  });
  await tally.check("ten concurrent appends to a Delta table all arrive", async () => {
    const rows = Array.from({ length: 11 }, (_, n) => ({ n }));
    const append = (row: { n: number }) =>
      tutti
        .createDataFrame([row])
        .write.mode("append")
        .to(deltaTable(`${root}/busy`));
    await append({ n: 0 });
    await Promise.all(rows.slice(1).map(append));
    assert.deepEqual(
      await tutti.read
        .from(deltaTable(`${root}/busy`))
        .orderBy("n")
        .collect(),
      rows,
    );
  });
}

/** Each writer of files keeps all rows. No plan, checkpoint or log has the secret. */
export async function checkWriters(tally: Tally, parent: string, secret: string): Promise<void> {
  const linesOf = (rows: readonly object[]): string[] => (rows as Visit[]).map(({ n, town }) => `${n} ${town}`).sort();
  for (const [who, writer] of Object.entries(writers)) {
    await tally.check(`${who} keeps all rows in ${parent}`, async () => {
      const root = `${parent}/${who}`;
      await using tutti = createContext({ settings: { "spark.sql.warehouse.dir": root } });
      const trial = { tutti, root, scratch: `${scratch}/${randomUUID()}` };
      let expected: readonly Visit[] = [];
      for (const [index, towns] of cases.entries()) {
        const rows = towns.map((town, position) => ({ town, n: 10 * index + position, note: "" }));
        assert.deepEqual(await collectWarnings(() => writer.write(trial, rows)), []);
        expected = [...expected.filter((old) => writer.keeps?.(old, rows) ?? true), ...rows];
        assert.deepEqual(linesOf(await writer.read(trial).collect()), linesOf(expected));
      }
      if (who === "append") assert.ok(!(await tutti.read.parquet(`${root}/out`).explain()).includes(secret));
      const { files, path } = locate(root);
      for (const name of await (files as ObjectStore).listDeep(path)) {
        assert.doesNotMatch(name, /^\.out|_tutti_publishing/);
        if (/[^/]$/.test(name)) assert.ok(!(await buffer(chunksOfWhole(`${root}/${name}`))).includes(secret));
      }
      await files.remove(path);
      assert.equal(await files.look(path), undefined);
    });
  }
}

/** The contracts of files and of tables. */
export async function checkContracts(tally: Tally, root: string): Promise<void> {
  for (const [where, options] of Object.entries({ "in process": {}, "on threads": { threads: 2 } })) {
    await using tutti = createContext(options);
    for (const [name, check] of Object.entries(fileChecks))
      await tally.check(`${name}, ${where}`, () => check(tutti, `${root}/${where}`));
  }
  await using tutti = createContext();
  await checkDeltaStore(tally, tutti, () => `${root}/${randomUUID()}`);
  await tally.check("objects of no, whole and partial parts keep their bytes", async () => {
    for (const outputLength of [0, 2 ** 23, 2 ** 24 + 1]) {
      const content = createHash("shake128", { outputLength }).digest();
      const writer = await openWriter(`${root}/large`, undefined);
      await writer.append(content);
      await writer.close();
      assert.ok(content.equals(await buffer(chunksOfWhole(`${root}/large`))));
    }
  });
  await tally.check("of concurrent writers of a directory one creates it, and all append", async () => {
    const write = (mode: "append" | "errorIfExists") =>
      Promise.allSettled([1, 2, 3].map(() => tutti.rangeFrame(1).write.mode(mode).parquet(`${root}/raced`)));
    const ends = [...(await write("errorIfExists")), ...(await write("append"))];
    const codes = ends.flatMap((end) => (end.status === "rejected" ? [String(end.reason.code)] : []));
    assert.deepEqual(codes, ["output-exists", "output-exists"]);
    assert.equal(await tutti.read.parquet(`${root}/raced`).count(), 4);
  });
}

interface CutBucket {
  readonly root: string;
  readonly address: string;
  /** Points the client at an address. */
  readonly connect: (address: string) => void;
}

export function checkCuts(tally: Tally, { root, address, connect }: CutBucket): Promise<void> {
  return tally.check("maybeApplied tells a lost connection before a commit from one during it", async () => {
    await using proxy = await startCuttingProxy(Number(new URL(address).port));
    await using tutti = createContext();
    connect(`http://127.0.0.1:${proxy.port}`);
    await checkCommitCuts(proxy, {
      early: /^(PUT|POST) \S+\.parquet/,
      commit: /^(PUT|POST) \S+_delta_log\S+\.json/,
      async create() {
        const table = deltaTable(`${root}/${randomUUID()}`);
        const write = (): Promise<unknown> => tutti.rangeFrame(1).write.mode("append").to(table);
        await write();
        return { write, count: () => tutti.read.from(table).count() };
      },
    }).finally(() => connect(address));
  });
}
