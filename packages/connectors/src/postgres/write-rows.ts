import { once } from "node:events";
import type { Duplex } from "node:stream";
import { DatasetError, type Field, type Row, type WriteTask } from "@tutti/dataset";
import type { Client, Submittable } from "pg";
import type { Server } from "./postgres-options.ts";
import { openSession } from "./session.ts";
import { valueText } from "./value-text.ts";

/** The staging table of a write. */
export interface StagingPart {
  readonly server: Server;
  /** The quoted name. The table has the columns of the rows, and then the id of the attempt. */
  readonly staging: string;
}

/** The rows that one attempt has staged. */
export interface StagedAttempt {
  readonly attemptId: string;
  readonly rowCount: number;
}

/**
 * Copies rows to the staging table. Tasks call it; programs use `postgresTable`.
 * @internal
 */
export async function writePostgresRows(
  batches: AsyncIterable<readonly Row[]>,
  { server, staging }: StagingPart,
  task: WriteTask,
): Promise<StagedAttempt> {
  const { attemptId, columns } = task;
  const cells = columns.map(cellOf);
  let rowCount = 0;
  const chunks = async function* (): AsyncGenerator<Buffer> {
    for await (const rows of batches) {
      let text = "";
      for (const row of rows) {
        for (const cell of cells) text += `${cell(row)}\t`;
        text += `${attemptId}\n`;
      }
      rowCount += rows.length;
      yield Buffer.from(text);
    }
  };
  const session = await openSession({ server, ...task }, async (opened) => opened);
  try {
    await copyIn(session.client, `COPY ${staging} FROM STDIN`, chunks());
    return { attemptId, rowCount };
  } catch (thrown) {
    const column = /, column (.*?):/s.exec((thrown as { readonly where?: string }).where ?? "")?.[1];
    if (column !== undefined)
      (thrown as Error).message = `column ${JSON.stringify(column)}: ${(thrown as Error).message}`;
    throw session.errorOf(thrown);
  } finally {
    await session.close();
  }
}

const escapes: Readonly<Record<string, string>> = { "\\": "\\\\", "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Returns the function that spells a column in the text format of `COPY`. */
function cellOf({ name, type }: Field): (row: Row) => string {
  const column = `column ${JSON.stringify(name)}`;
  const needsEscapes = ["string", "binary", "array"].includes(type.kind);
  const escape = (character: string): string => {
    if (character !== "\0") return escapes[character] ?? character;
    throw new DatasetError(
      "invalid-value",
      `${column} has a NUL character, which PostgreSQL cannot store; cast it to binary`,
    );
  };
  return (row) => {
    const value = row[name];
    if (value === null) return "\\N";
    const text = valueText(value, type);
    return needsEscapes ? text.replaceAll(/[\\\n\r\t\0]/g, escape) : text;
  };
}

/** The methods of `pg`'s connection that its types omit. */
interface CopyConnection {
  readonly stream: Duplex;
  query(text: string): void;
  sendCopyFromChunk(chunk: Buffer): void;
  endCopyFrom(): void;
}

/** Runs `COPY … FROM STDIN`. After a failure the caller must end the connection. */
async function copyIn(client: Client, statement: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const connection = client.connection as unknown as CopyConnection;
  const [started, ended, failed] = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    new AbortController(),
  ];
  const fail = (thrown: unknown): void => {
    failed.abort(thrown);
    started.resolve();
    ended.resolve();
  };
  const copy = {
    submit: () => connection.query(statement),
    handleCopyInResponse: () => started.resolve(),
    handleCommandComplete: () => undefined,
    handleReadyForQuery: () => ended.resolve(),
    handleError: fail,
  };
  client.query(copy satisfies Submittable);
  await started.promise;
  for await (const chunk of chunks) {
    failed.signal.throwIfAborted();
    connection.sendCopyFromChunk(chunk);
    if (connection.stream.writableNeedDrain)
      await once(connection.stream, "drain", { signal: failed.signal }).catch(fail);
  }
  connection.endCopyFrom();
  await ended.promise;
  failed.signal.throwIfAborted();
}
