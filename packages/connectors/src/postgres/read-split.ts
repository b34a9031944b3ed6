import { DatasetError, type CsvBatch, type ReadTask } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import { deadlineSignal } from "@tutti/stdx";
import { unfitMark } from "./column-types.ts";
import { copyOut } from "./copy-out.ts";
import type { Server } from "./postgres-options.ts";
import { attachedSql, beginRead, findRewritten, QuerySnapshot } from "./query-snapshot.ts";
import { leaseSession, openSession, rollBack, type Session } from "./session.ts";
import { literal, quoted } from "./sql-names.ts";

/** The rows that one task reads. */
export interface PostgresSplit {
  readonly server: Server;
  /** The id that `pg_export_snapshot` has returned. */
  readonly snapshot: string;
  /** Finds the connection of the query in the driver's thread. */
  readonly snapshotKey: string;
  readonly query: string;
  /** True if the query has a limit. */
  readonly isLimited: boolean;
  /** True if the query cannot name the partitions of its snapshot, so that other splits may have read fewer. */
  readonly checksPartitions?: boolean;
}

interface Reader {
  readonly session: Session;
  readonly end: () => void | Promise<void>;
}

/**
 * Reads a split. Tasks call it; programs use `postgresTable`.
 * @internal
 */
export async function* readPostgresSplit(split: PostgresSplit, task: ReadTask): AsyncGenerator<CsvBatch> {
  const shared = QuerySnapshot.find(split.snapshotKey);
  const { session, end } = await (shared === undefined ? openOwn(split, task) : openShared(shared, split, task));
  const batches = copyOut(session.client, `COPY (${split.query}) TO STDOUT (FORMAT csv)`);
  let isComplete = false;
  task.signal.addEventListener("abort", session.discard);
  try {
    task.signal.throwIfAborted();
    if (shared?.hasLocks === false) await lockTables(session, split);
    // A reader with a limit stops at its last row. The statement must have ended by then, because other scans need the
    // connection.
    let held: CsvBatch | undefined;
    for await (const batch of batches) {
      if (held !== undefined) yield held;
      if (split.isLimited) held = batch;
      else yield batch;
    }
    if (split.checksPartitions === true) await checkPartitions(session);
    isComplete = true;
    if (held !== undefined) yield held;
  } catch (thrown) {
    const error = unfitError(thrown, task) ?? session.errorOf(thrown);
    throw shared === undefined ? error : (shared.failure ??= error);
  } finally {
    task.signal.removeEventListener("abort", session.discard);
    if (!isComplete) session.discard();
    await end();
  }
}

/** A pooler may have no other connection than that of the snapshot, which stays busy until all splits are read. */
const furtherConnectMsMax = 2000;

/** A further connection only makes the read faster. It waits neither for the pool nor for locks. */
async function openShared(shared: QuerySnapshot, split: PostgresSplit, task: ReadTask): Promise<Reader> {
  if (!shared.isBusy) return await shared.take();
  const signal = AbortSignal.any([task.signal, deadlineSignal(furtherConnectMsMax)]);
  return await leaseSession({ server: split.server, ...task, signal, ifFull: "fail" }, async (session) => {
    await session.begin(beginRead);
    await session.query(`SET TRANSACTION SNAPSHOT ${literal(split.snapshot)}; SET LOCAL lock_timeout = '10ms'`);
    await lockTables(session, split);
    // The reader follows the signal of its task from here.
    session.ignoreSignal();
    return { session, end: () => rollBack(session) };
  }).catch(() => shared.take());
}

async function openOwn(split: PostgresSplit, task: ReadTask): Promise<Reader> {
  const { server, snapshot } = split;
  return await openSession({ server, ...task, ifFull: "exceed" }, async (session) => {
    await session.begin(`${beginRead}; SET TRANSACTION SNAPSHOT ${literal(snapshot)}`).catch((thrown: unknown) => {
      if ((thrown as DatasetError).code === "connection-lost") throw thrown;
      throw new SnapshotLost(thrown);
    });
    await lockTables(session, split);
    return { session, end: () => rollBack(session) };
  }).catch((thrown: unknown) => {
    if (!(thrown instanceof SnapshotLost)) throw thrown;
    const what = `${server.name} has lost the snapshot of the query, probably in a restart; run the query again`;
    throw new DatasetError("connection-lost", what, { cause: thrown.cause });
  });
}

async function lockTables(session: Session, { query, snapshotKey }: PostgresSplit): Promise<void> {
  await session.query(`/* ${snapshotKey} */ SELECT FROM (${query}) AS split LIMIT 0`);
  const table = await findRewritten(session);
  if (table !== undefined)
    throw new DatasetError(
      "query-failed",
      `the table ${table} was truncated or rewritten during the query; run the query again`,
    );
}

/** Runs after the statement of a split, which has locked the partitions that it has read. */
async function checkPartitions({ query }: Session): Promise<void> {
  const [table] = (await query<{ name: string }>(attachedSql)).rows;
  if (table !== undefined)
    throw new DatasetError(
      "query-failed",
      `the partition ${table.name} was attached during the query; run the query again`,
    );
}

/** Ends the retries, which cannot bring a snapshot back. */
class SnapshotLost extends Error {
  constructor(cause: unknown) {
    super("the snapshot is lost", { cause });
  }
}

function unfitError(thrown: unknown, { columns }: ReadTask): DatasetError | undefined {
  const [, position, value] = new RegExp(`${unfitMark}(\\d+):([^]*).$`).exec((thrown as Error).message) ?? [];
  const column = columns[Number(position)];
  if (column === undefined) return undefined;
  const name = quoted(column.name);
  const casts =
    column.type.kind === "decimal" ? `${name}::numeric(38, 10), ${name}::float8 or ${name}::text` : `${name}::text`;
  const what = `column ${JSON.stringify(column.name)} has the value ${value}, which ${typeText(column.type)} cannot hold`;
  return new DatasetError(
    "unsupported-type",
    `${what}; ${column.type.kind === "decimal" ? "declare its type with read.schema, or " : ""}read a query with ${casts}`,
  );
}
