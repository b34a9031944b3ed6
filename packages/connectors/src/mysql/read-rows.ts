import { Readable } from "node:stream";
import { DatasetError, type CsvBatch, type Field, type ReadTask, type Schema } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/tables";
import { invalidArgument } from "../shared/check-store-options.ts";
import { unfitMark } from "./column-types.ts";
import type { Session } from "./session.ts";

/** A packet of `mysql2`. In a row, each value is its length and its text. */
interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
  isEOF(): boolean;
}

/** The state in which a query of `mysql2` reads rows. It returns the next state. */
type RowState = (packet: Packet, connection: unknown) => unknown;

/**
 * Copies the rows of a statement from their packets to CSV, without creating their values. The driver has no public way to get packets,
 * so this replaces one state of its query. The last batch follows the end of the statement, so a reader with a limit keeps the connection.
 */
export async function* readRows(session: Session, sql: string, task: ReadTask): AsyncGenerator<CsvBatch> {
  task.signal.throwIfAborted();
  let resume: (() => void) | undefined;
  let isComplete = false;
  const batches = new Readable({ objectMode: true, highWaterMark: 4, signal: task.signal, read: () => resume?.() });
  const running = session.call<void>((client, done) => {
    resume = () => client.resume();
    const csv = new CsvWriter(task.columns, (batch) => void (batches.push(batch) || isComplete || client.pause()));
    const query = client.query({ sql, rowsAsArray: true });
    const original = (query as unknown as { readonly row: RowState }).row;
    const row: RowState = (packet, connection) => {
      if (packet.isEOF()) {
        isComplete = true;
        csv.flush(0);
        return original.call(query, packet, connection);
      }
      const error = batches.destroyed ? undefined : csv.add(packet);
      if (error !== undefined) batches.destroy(error);
      return row;
    };
    Object.assign(query, { row }).on("error", done);
    query.on("end", () => done(undefined));
    query.once("result", () => done(invalidArgument("this version of mysql2 is not supported; install mysql2@3.27")));
  });
  running.then(
    () => batches.push(null),
    (thrown: unknown) => batches.destroy(thrown as Error),
  );
  try {
    yield* batches as AsyncIterable<CsvBatch>;
  } finally {
    if (!isComplete) session.discard();
  }
}

const batchBytes = 256 * 1024;
const [quote, comma, lineFeed, unfitByte] = [0x22, 0x2c, 0x0a, unfitMark.charCodeAt(0)];
/** A smaller first byte is the length itself. The three larger ones precede a length of 2, 3 and 8 bytes. */
const nullByte = 0xfb;

class CsvWriter {
  readonly #columns: Schema;
  readonly #kinds: readonly string[];
  readonly #emit: (batch: CsvBatch) => void;
  #csv: Buffer = Buffer.alloc(0);
  #length: number = 0;
  #rowCount: number = 0;

  constructor(columns: Schema, emit: (batch: CsvBatch) => void) {
    [this.#columns, this.#kinds, this.#emit] = [columns, columns.map(({ type }) => type.kind), emit];
  }

  /** Returns the error for a value that does not fit. */
  add({ buffer, offset, end }: Packet): DatasetError | undefined {
    const kinds = this.#kinds;
    const bytesMax = 2 * (end - offset) + kinds.length;
    if (this.#length + bytesMax > this.#csv.length) this.flush(Math.max(batchBytes, bytesMax));
    const csv = this.#csv;
    let from = offset;
    let to = this.#length;
    for (let index = 0; index < kinds.length; index += 1, csv[to++] = comma) {
      let length = buffer[from++] as number;
      if (length === nullByte) continue;
      if (length > nullByte) {
        const size = length === 0xfe ? 8 : length - nullByte + 1;
        length = buffer.readUIntLE(from, Math.min(size, 6));
        from += size;
      }
      const stop = from + length;
      if (kinds[index] === "string") {
        csv[to++] = quote;
        while (from < stop) if ((csv[to++] = buffer[from++] as number) === quote) csv[to++] = quote;
        csv[to++] = quote;
      } else if (kinds[index] === "binary") to += csv.write(`"${buffer.toString("hex", from, stop)}"`, to, "latin1");
      else if (buffer[from] !== unfitByte) while (from < stop) csv[to++] = buffer[from++] as number;
      else return unfitError(this.#columns[index] as Field, buffer.toString("utf8", from + unfitMark.length, stop));
      from = stop;
    }
    csv[to - 1] = lineFeed;
    this.#length = to;
    this.#rowCount += 1;
    return undefined;
  }

  flush(nextBytes: number): void {
    const batch = { csv: this.#csv.subarray(0, this.#length), rowCount: this.#rowCount };
    [this.#csv, this.#length, this.#rowCount] = [Buffer.allocUnsafe(nextBytes), 0, 0];
    if (batch.rowCount > 0) this.#emit(batch);
  }
}

function unfitError({ name, type }: Field, value: string): DatasetError {
  const what = `column ${JSON.stringify(name)} has the value ${value}, which ${typeText(type)} cannot hold`;
  const other = type.kind === "boolean" || type.kind === "decimal" ? "a wider type" : "a string";
  return new DatasetError("unsupported-type", `${what}; declare ${other} with read.schema, or convert it in a query`);
}
