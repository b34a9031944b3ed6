// The rules by which a restarted program recognizes its work. connectors/test/restarts kills generated programs.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { askMaster } from "../../../runtime/src/cluster/driver/ask-master.ts";
import { startLocalCluster, crashing } from "../../../runtime/test/cluster/local-cluster.ts";
import { createContext, lit, struct, t, udf, type Context, type TableSink } from "../../src/index.ts";

const cluster = await startLocalCluster({ workerCount: 1, master: { resultsMax: 3 } });
const local = createContext();
afterAll(() => local.close().then(cluster.close));

/** Returns a directory, and a function that runs a program under a name of its own. `end`: how each run ends. */
function open(end: "crash" | "close" = "crash") {
  const directory = scratchFolder();
  const run = async <T>(program: (tutti: Context) => Promise<T>, env: Record<string, string> = {}): Promise<T> => {
    await using driver = await cluster.comeBack({ env });
    const settings = { "spark.sql.warehouse.dir": `${directory}/warehouse` };
    const executor = driver.detachedAs(directory);
    await using tutti = createContext({
      executor: end === "crash" ? crashing(executor) : executor,
      ownsExecutor: false,
      settings,
    });
    return await program(tutti);
  };
  const out = `${directory}/out`;
  const ids = async (): Promise<number[]> =>
    (await local.read.json(out).collect()).map((row) => Number(row["id"])).toSorted((left, right) => left - right);
  return { directory, out, run, ids };
}

/** Follows the remedy in an error. */
async function forget(error: unknown): Promise<void> {
  const [, job = ""] = /tutti forget (\w+)/.exec(String(error)) ?? [];
  expect(await askMaster(cluster, { kind: "forget", job })).toMatchObject({ hasForgottenWrite: true });
}

test("a job runs again for another value, broadcast or input file, and not otherwise", async () => {
  const { directory, run } = open();
  const draw = (factor: number, offset: number) =>
    run((tutti) => {
      const shared = tutti.broadcast(offset);
      const lines = tutti.textFile(`${directory}/in.txt`);
      return lines.map((line) => Number(line) * factor + shared.value + Math.random()).sum();
    });
  writeFileSync(`${directory}/in.txt`, "1\n");
  const first = await draw(10, 0);
  expect(await draw(10, 0)).toBe(first);
  expect([await draw(20, 0), await draw(10, 100)].map(Math.floor)).toEqual([20, 110]);
  writeFileSync(`${directory}/in.txt`, "3\n");
  expect(Math.floor(await draw(10, 0))).toBe(30);
});

test("a job or a write is other work if the data of an imported module differs", async () => {
  const { directory, out, run } = open();
  writeFileSync(`${directory}/nightly.mjs`, "export const nightly = { day: 1 };");
  writeFileSync(
    `${directory}/work.mjs`,
    'import { nightly } from "./nightly.mjs"; export const work = { nightly, dayOf: () => nightly.day + Math.random() };',
  );
  const { work } = (await import(`${directory}/work.mjs`)) as {
    work: { nightly: { day: number }; dayOf: () => number };
  };
  const days = (tutti: Context) => tutti.range(1).map(work.dayOf);
  const draw = () => run((tutti) => days(tutti).sum());
  const save = () => run((tutti) => days(tutti).saveAsTextFile(out));
  expect(await draw()).toBe(await draw());
  await save();
  await save();
  work.nightly.day = 2;
  // The job runs again, and finds that the worker has the first day.
  await expect(draw()).rejects.toThrow("differs between a thread and the driver");
  await expect(save()).rejects.toThrow("differs from this one");
});

test("a write is other work if its function reads another value of the option env", async () => {
  const { out, run } = open();
  const save = (env: Record<string, string>) =>
    run(
      (tutti) =>
        tutti
          .range(1)
          .map(() => process.env["DAY"])
          .saveAsTextFile(out),
      env,
    );
  await save({ DAY: "1", TOKEN: "a" });
  await save({ DAY: "1", TOKEN: "b" });
  await expect(save({ DAY: "2" })).rejects.toThrow("differs from this one");
});

test("a write that differs in a value, a function or some files fails before it writes, until it is forgotten", async () => {
  const { directory, out, run, ids } = open();
  mkdirSync(`${directory}/in`);
  writeFileSync(`${directory}/in/1.json`, '{"id":1}');
  const load = (stamp: number, step: number) =>
    run((tutti) => {
      const next = udf([t.long], t.long, (id) => id + BigInt(step));
      const rows = tutti.read.json(`${directory}/in`).withColumn("id", (c) => next(c["id"] as never));
      return rows.withColumn("stamp", lit(stamp)).write.mode("append").json(out);
    });
  await load(0, 0);
  await load(0, 0);
  await expect(load(1, 0)).rejects.toThrow("differs from this one");
  await expect(load(0, 1)).rejects.toThrow("differs from this one");
  writeFileSync(`${directory}/in/2.json`, '{"id":2}');
  const error = await load(0, 0).catch((thrown: unknown) => thrown);
  expect(await ids()).toEqual([1]);
  await forget(error);
  await load(0, 0);
  expect(await ids()).toEqual([1, 1, 2]);
});

test("a receipt outlives the results of the name, and the rows of buffers and lists count by their content", async () => {
  const { out, run, ids } = open();
  const program = (id: number) =>
    run(async (tutti) => {
      await tutti.read
        .json(Buffer.from(`{"id":${id}}`))
        .write.mode("append")
        .json(out);
      await tutti
        .createDataFrame([{ id: 2 }], struct({ id: t.int }))
        .write.mode("append")
        .json(out);
      for (let round = 0; round < 4; round += 1) await tutti.range(round + 1).count();
    });
  await program(1);
  await program(1);
  await expect(program(3)).rejects.toThrow("differs from this one");
  expect(await ids()).toEqual([1, 2]);
});

test("a restart fails before it writes if it has read the rows of a later overwrite", async () => {
  const { directory, out, run } = open();
  const state = `${directory}/state`;
  await local.rangeFrame(1).write.json(state);
  const program = (isKilled: boolean) =>
    run(async (tutti) => {
      const count = await tutti.read.json(state).count();
      await tutti.rangeFrame(5).write.mode("overwrite").json(state);
      if (!isKilled) await tutti.rangeFrame(count).write.json(out);
    });
  await program(true);
  await expect(program(false)).rejects.toThrow("has rewritten");
  expect(readdirSync(directory)).toEqual(["state"]);
});

test("statements that create, empty and fill a table run once, and again after the warehouse is removed", async () => {
  const { directory, run } = open();
  const program = () =>
    run(async (tutti) => {
      await tutti.sparkSql`create table sales (id bigint) using parquet`.collect();
      await tutti.sparkSql`insert into sales values (1)`.collect();
      await tutti.sparkSql`truncate table sales`.collect();
      await tutti.sparkSql`insert into sales values (2)`.collect();
      return await tutti.table("sales").collect();
    });
  const results = [await program(), await program()];
  rmSync(`${directory}/warehouse`, { recursive: true });
  expect([...results, await program()]).toEqual([[{ id: 2n }], [{ id: 2n }], [{ id: 2n }]]);
});

test("a sink that cannot confirm its commit is skipped after a success, and fails the restart after a doubt", async () => {
  const { run } = open();
  let commitCount = 0;
  const appendTo = (name: string, commit: () => void) => {
    const write = async (batches: AsyncIterable<readonly unknown[]>): Promise<number> => {
      let rowCount = 0;
      for await (const batch of batches) rowCount += batch.length;
      return rowCount;
    };
    const sink: TableSink<undefined, number> = {
      name,
      begin: () => ({ part: undefined, write, isLocal: true, commit, abort: () => undefined }),
    };
    return run((tutti) => tutti.rangeFrame(3).write.mode("append").to(sink));
  };
  const count = (): void => void (commitCount += 1);
  await appendTo("sure", count);
  expect(await collectWarnings(() => appendTo("sure", count))).toEqual([]);
  await expect(appendTo("unsure", () => JSON.parse("{"))).rejects.toMatchObject({ maybeApplied: true });
  await expect(appendTo("unsure", count)).rejects.toThrow("cannot tell the outcome");
  expect(commitCount).toBe(1);
});

const append = (tutti: Context, out: string, id: number): Promise<unknown> =>
  tutti
    .rangeFrame(id, id + 1)
    .write.mode("append")
    .json(out);

test("a run after a closed one computes again, and repeats other writes than an equal append", async () => {
  const { out, run, ids } = open("close");
  const draw = () =>
    run((tutti) =>
      tutti
        .range(1)
        .map(() => Math.random())
        .sum(),
    );
  expect(await draw()).not.toBe(await draw());
  for (const id of [1, 2]) await run((tutti) => append(tutti, out, id));
  for (const id of [1, 2])
    await expect(run((tutti) => append(tutti, out, id))).rejects.toThrow(/equal append.*new name.*withWriteKey/);
  await run((tutti) => tutti.withWriteKey("second sale", () => append(tutti, out, 2)));
  expect(await ids()).toEqual([1, 2, 2]);
  const rebuild = async (tutti: Context): Promise<void> => {
    await tutti.rangeFrame(1).write.mode("ignore").json(out);
    await tutti.rangeFrame(1).write.mode("overwrite").json(out);
    await append(tutti, out, 1);
  };
  await run(rebuild);
  await run(rebuild);
  expect(await ids()).toEqual([0, 1]);
});

test("closed runs leave only the receipts of keys, and of appends that no overwrite has replaced", async () => {
  const { directory, out, run } = open("close");
  const receiptCount = async (): Promise<number> => {
    await using driver = await cluster.comeBack();
    return (await driver.detachedAs(directory).detached!.receipts()).size;
  };
  for (const hour of [1, 2, 3])
    await run(async (tutti) => {
      await tutti.rangeFrame(hour).write.json(`${directory}/hour-${hour}`);
      await tutti.rangeFrame(hour).write.mode("overwrite").json(out);
      await append(tutti, out, hour);
      await tutti.withWriteKey("once", () => append(tutti, `${directory}/keyed`, hour));
    });
  await cluster.replaceMaster();
  expect(await receiptCount()).toBe(2);
  await expect(run((tutti) => append(tutti, out, 3))).rejects.toThrow("equal append");
});

test("a name with 50,000 receipts rejects further writes, and still skips those that it knows", async () => {
  const { directory, out, run, ids } = open();
  const save = (key: string) => run((tutti) => tutti.withWriteKey(key, () => append(tutti, out, 1)));
  await save("a");
  const driver = await cluster.comeBack();
  const name = crashing(driver.detachedAs(directory)).detached!;
  const changes = Array.from({ length: 49_999 }, (_, id) => ({ id: `w${id}`, expected: undefined, receipt: "" }));
  for (let first = 0; first < changes.length; first += 5000) await name.store(changes.slice(first, first + 5000));
  await save("a");
  await expect(save("b")).rejects.toThrow(/50000 receipts.*new name/);
  expect(await ids()).toEqual([1]);
});

test("a driver that takes a name again begins the next run", async () => {
  await using driver = await cluster.comeBack();
  const draw = async (): Promise<number> => {
    await using tutti = createContext({ executor: driver.detachedAs("each hour"), ownsExecutor: false });
    return await tutti
      .range(1)
      .map(() => Math.random())
      .sum();
  };
  expect(await draw()).not.toBe(await draw());
});

test("after a crash, input that was downloaded again is not appended twice, also by a restart that closes", async () => {
  const { directory, out, run, ids } = open();
  const load = (tutti: Context): Promise<unknown> => {
    const file = `${scratchFolder()}/download.json`;
    writeFileSync(file, '{"id":1}');
    return tutti.read.json(file).write.mode("append").json(out);
  };
  await run(load);
  for (let attempt = 0; attempt < 2; attempt += 1) {
    await using driver = await cluster.comeBack();
    await using tutti = createContext({ executor: driver.detachedAs(directory), ownsExecutor: false });
    await expect(load(tutti)).rejects.toThrow(/differs from this one.*withWriteKey/);
  }
  expect(await ids()).toEqual([1]);
});

test.each(["crash", "close"] as const)("only the key of a write counts after a %s", async (end) => {
  const { out, run, ids } = open(end);
  const save = (messages: Record<string, number>) =>
    run(async (tutti) => {
      for (const [key, id] of Object.entries(messages)) {
        const write = () => tutti.withWriteKey(key, () => append(tutti, out, id));
        await Promise.all([write(), write()]);
      }
    });
  await save({ a: 1 });
  await save({ b: 1 });
  await save({ c: 3, a: 2 });
  expect(await ids()).toEqual([1, 1, 3]);
});

test("a write that was repeated within its key after a failure is not repeated after a crash", async () => {
  const { out, run, ids } = open();
  const failing = (tutti: Context) =>
    tutti.sparkSql`select int(concat('x', id)) id from range(1)`.write.mode("append").json(out);
  await run((tutti) => tutti.withWriteKey("a", () => failing(tutti).catch(() => append(tutti, out, 1))));
  await run((tutti) => tutti.withWriteKey("a", () => append(tutti, out, 1)));
  expect(await ids()).toEqual([1]);
});

test("a key without a detached executor skips nothing, and says so", async () => {
  const { out, ids } = open();
  const warnings = await collectWarnings(async () => {
    for (const id of [1, 2]) await local.withWriteKey("a", () => append(local, out, id));
  });
  expect([await ids(), warnings]).toEqual([[1, 2], [expect.stringContaining("skips no write")]]);
  await expect(local.withWriteKey("", () => Promise.resolve())).rejects.toMatchObject({ code: "invalid-argument" });
});
