import { DatasetError, type CsvBatch, type ReadTask } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/tables";
import { unfitMark } from "./column-types.ts";
import { copyOut } from "./copy-out.ts";
import type { Server } from "./postgres-options.ts";
import { openSession, type Session } from "./session.ts";
import { quoted } from "./sql-names.ts";

/** The rows that one task reads. */
export interface PostgresSplit {
  readonly server: Server;
  /** The id that `pg_export_snapshot` has returned. */
  readonly snapshot: string;
  readonly query: string;
  readonly parameters: readonly string[];
}

/** `COPY` has no parameters, so values are settings of the transaction. They never become part of the query's text. */
export function parameterSql(index: number, type: string): string {
  return `(current_setting('tutti.parameter${index}')::${type})`;
}

export async function setParameters({ query }: Session, parameters: readonly string[]): Promise<void> {
  if (parameters.length === 0) return;
  await query(
    "SELECT count(set_config('tutti.parameter' || (n - 1), value, true)) FROM unnest($1::text[]) WITH ORDINALITY AS p(value, n)",
    [parameters],
  );
}

/**
 * Reads a split. Tasks call it; programs use `postgresTable`.
 * @internal
 */
export async function* readPostgresSplit(split: PostgresSplit, task: ReadTask): AsyncGenerator<CsvBatch> {
  const { server, snapshot, query, parameters } = split;
  const session = await openSession({ server, ...task }, async (opened) => {
    await opened.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    await opened.query(`SET TRANSACTION SNAPSHOT ${opened.client.escapeLiteral(snapshot)}`).catch((thrown: unknown) => {
      if ((thrown as DatasetError).code === "connection-lost") throw thrown;
      throw new SnapshotLost(thrown);
    });
    // A repeated task must return its rows in the same order.
    await opened.query("SET synchronize_seqscans = off; SET max_parallel_workers_per_gather = 0");
    await setParameters(opened, parameters);
    return opened;
  }).catch((thrown: unknown) => {
    if (!(thrown instanceof SnapshotLost)) throw thrown;
    const what = `${server.name} has lost the snapshot of the query, probably in a restart; run the query again`;
    throw new DatasetError("connection-lost", what, { cause: thrown.cause });
  });
  try {
    yield* copyOut(session.client, `COPY (${query}) TO STDOUT (FORMAT csv)`);
  } catch (thrown) {
    throw unfitError(thrown, task) ?? session.errorOf(thrown);
  } finally {
    await session.close();
  }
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
  return new DatasetError("unsupported-type", `${what}; read a query with ${casts}`);
}
