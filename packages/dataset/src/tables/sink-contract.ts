import { ok, rejects, strictEqual } from "node:assert";
import { randomUUID } from "node:crypto";
import type { Context, ContextOptions } from "../context.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { expr } from "../frame/functions/core-functions.ts";
import type { AnyTableSink, TableWrite, WriteJob } from "../frame/tables/table-sink.ts";
import {
  assertRows,
  contractColumns,
  contractRows,
  withContext,
  type ContractCheck,
  type ContractRow,
  type ContractStore,
} from "./contract-table.ts";

/** The store under test, and what it promises. */
export interface SinkContractStore extends ContractStore {
  /** False if a failed write may leave some of its rows. Repeating the write must then give each row once. Default: true. */
  readonly isAtomic?: boolean;
  /** False if the sink rejects the mode `overwrite`. Default: true. */
  readonly canOverwrite?: boolean;
}

interface Trial {
  readonly tutti: Context;
  readonly sink: AnyTableSink;
  /** The rows to write. */
  readonly frame: DataFrame;
  readonly expect: (rows: readonly ContractRow[], what: string) => Promise<void>;
}

type Write = TableWrite<unknown, unknown>;

const before = contractRows(0, 100);
/** More than one batch of the engine, so that a failure can come after the first rows. */
const added = contractRows(100, 5000);
const both = [...before, ...added];
const staged: ContextOptions = { partitionedPlans: "always", partitionCount: 3 };

/**
 * Returns the checks that every `TableSink` must pass: each row once, a task that runs twice, an abort, a failure midway, the
 * save modes, and the batches of streams.
 */
export function sinkContract(store: SinkContractStore): readonly ContractCheck[] {
  const { createTable, isAtomic = true, canOverwrite = true } = store;
  const check = (name: string, options: ContextOptions, run: (trial: Trial) => Promise<void>): ContractCheck => ({
    name,
    run: () =>
      withContext(options, async (tutti) => {
        const { source, sink } = await createTable(before);
        ok(sink !== undefined, "createTable must return a sink");
        const frame = tutti.createDataFrame(added, contractColumns) as unknown as DataFrame;
        await run({ tutti, sink, frame, expect: (rows, what) => assertRows(tutti.read.from(source), rows, what) });
      }),
  });
  const append = async ({ frame, sink, expect }: Trial): Promise<void> => {
    strictEqual((await frame.write.mode("append").to(sink)).rowCount, added.length);
    await expect(both, "after the append");
  };
  const recover = async (trial: Trial): Promise<void> => {
    if (isAtomic) await trial.expect(before, "after the failure");
    await append(trial);
  };
  return [
    check("an append adds each row once", {}, append),
    check("tasks on threads add each row once", { ...staged, threads: 2 }, append),
    check("an append without rows changes nothing", {}, async ({ frame, sink, expect }) => {
      await frame.limit(0).write.mode("append").to(sink);
      await expect(before, "after the append");
    }),
    check(
      `an overwrite ${canOverwrite ? "replaces all rows" : "is rejected"}`,
      staged,
      async ({ frame, sink, expect }) => {
        const writing = frame.write.mode("overwrite").to(sink);
        await (canOverwrite ? writing : rejects(writing));
        await expect(canOverwrite ? added : before, "after the overwrite");
      },
    ),
    check("the rows of a task that runs twice are written once", staged, async (trial) => {
      let first: Write | undefined;
      const lost = changed(trial.sink, async (job) => {
        first = await trial.sink.begin(job);
        return first && withCommit(first, () => undefined);
      });
      await trial.frame.write.mode("append").to(lost);
      await append({ ...trial, sink: changed(trial.sink, async () => first) });
    }),
    check("a write can be repeated after an abort", staged, async (trial) => {
      const aborted = changed(trial.sink, async (job) => {
        const write = await trial.sink.begin(job);
        return write && withCommit(write, () => Promise.reject(new Error("no commit")));
      });
      await rejects(trial.frame.write.mode("append").to(aborted), /no commit/);
      await recover(trial);
    }),
    check("a write can be repeated after a failure midway", staged, async (trial) => {
      const failing = trial.frame.withColumn("id", expr("if(id = 4999, raise_error('midway'), id)"));
      await rejects(failing.write.mode(canOverwrite && isAtomic ? "overwrite" : "append").to(trial.sink), /midway/);
      await recover(trial);
    }),
    check("a repeated batch of a stream is written once", {}, async (trial) => {
      const queryId = randomUUID();
      for (const batch of [0, 0, 1, 1]) await writeBatch(trial, { queryId, batch }, batch * 10);
      await trial.expect([...before, ...added.slice(0, 20)], "after the batches");
    }),
    check("two streams number their batches separately", {}, async (trial) => {
      for (const from of [0, 10]) await writeBatch(trial, { queryId: randomUUID(), batch: 0 }, from);
      await trial.expect([...before, ...added.slice(0, 20)], "after the batches");
    }),
    check(
      "the modes errorIfExists and ignore leave a table with rows unchanged",
      {},
      async ({ frame, sink, expect }) => {
        await rejects(frame.write.to(sink), "the mode errorIfExists must fail");
        // A sink may reject a mode that it does not support.
        await frame.write
          .mode("ignore")
          .to(sink)
          .catch(() => undefined);
        await expect(before, "after the writes");
      },
    ),
  ];
}

/** Writes ten of the added rows as a batch of a stream. */
async function writeBatch({ tutti, sink }: Trial, stream: WriteJob["stream"], from: number): Promise<void> {
  const rows = tutti.createDataFrame(added.slice(from, from + 10), contractColumns);
  await rows.write.mode("append").to(changed(sink, async (job) => await sink.begin({ ...job, stream })));
}

function changed(
  { name, secrets = {} }: AnyTableSink,
  begin: (job: WriteJob) => Promise<Write | undefined>,
): AnyTableSink {
  return { name, secrets, begin };
}

function withCommit(write: Write, commit: () => void | Promise<void>): Write {
  // A spread would lose the methods and getters of a class.
  const { schema } = write;
  const ends = { ...(schema && { schema }), commit, abort: () => write.abort() };
  if (write.directory === undefined) return { ...ends, part: write.part, write: write.write };
  return { ...ends, directory: write.directory, partitionBy: write.partitionBy ?? [] };
}
