import { Readable } from "node:stream";
import { DatasetError, type CsvBatch, type Field, type ReadTask, type Schema } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import type { Connection as Client, FieldPacket } from "mysql2";
import { invalidArgument } from "../shared/check-store-options.ts";
import { unfitMark, wireFormOf, type WireForm } from "./column-types.ts";
import type { Session } from "./session.ts";

/** A packet of `mysql2`. A row has a zero, a bitmap of NULLs from its third bit, and the other values. */
interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
}

/** A statement of `mysql2`, which has no public way to get its packets. */
interface Command {
  /** The current state. It equals `row` while rows arrive. */
  readonly next: unknown;
  readonly row: unknown;
  /** Handles a packet. Returns true after the last one. */
  execute: (packet: Packet | undefined, connection: unknown) => boolean;
}

/**
 * Copies the rows of a statement from their packets to CSV. The statement is prepared, because printing numbers would
 * make the server the bottleneck (`bench -- tables`). The last batch follows the end of the statement, so a reader with
 * a limit keeps the connection.
 */
export async function* readRows(session: Session, sql: string, task: ReadTask): AsyncGenerator<CsvBatch> {
  task.signal.throwIfAborted();
  let active: Client | undefined;
  let isComplete = false;
  const batches = new Readable({
    objectMode: true,
    highWaterMark: 4,
    signal: task.signal,
    read: () => active?.resume(),
  });
  const csv = new CsvWriter(task.columns, (batch) => void (batches.push(batch) || isComplete || active?.pause()));
  const running = session.call<void>((client, done) => {
    active = client;
    const query = client.execute(sql);
    const command = query as unknown as Command;
    const { execute } = command;
    command.execute = (packet, connection) => {
      if (command.next !== command.row || packet?.buffer[packet.offset] !== 0)
        return execute.call(command, packet, connection);
      const error = batches.destroyed ? undefined : csv.add(packet);
      if (error !== undefined) batches.destroy(error);
      return false;
    };
    query.on("fields", (fields: unknown) => (csv.forms = (fields as FieldPacket[]).map(wireFormOf)));
    query.on("error", done).on("end", () => done(undefined));
    query.once("result", () => done(invalidArgument("this version of mysql2 is not supported; install mysql2@3.27")));
  });
  const finish = (): void => {
    isComplete = true;
    active?.unprepare(sql);
    csv.flush(0);
    batches.push(null);
  };
  running.then(finish).catch((thrown: unknown) => batches.destroy(thrown as Error));
  try {
    yield* batches as AsyncIterable<CsvBatch>;
  } finally {
    if (!isComplete) session.discard();
  }
}

const batchBytes = 256 * 1024;
const quote = 0x22;
const comma = 0x2c;
const lineFeed = 0x0a;
const unfitByte = unfitMark.charCodeAt(0);
/** A smaller first byte is the length itself. The three larger ones precede a length of 2, 3 and 8 bytes. */
const lengthMark = 0xfb;
/** The longest text of a number, with its comma. */
const numberLengthMax = 26;

class CsvWriter {
  forms: readonly WireForm[] = [];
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
    const bytesMax = 2 * (end - offset) + numberLengthMax * kinds.length;
    if (this.#length + bytesMax > this.#csv.length) this.flush(Math.max(batchBytes, bytesMax));
    const csv = this.#csv;
    let from = offset + 1 + ((kinds.length + 9) >> 3);
    let to = this.#length;
    for (let index = 0; index < kinds.length; index += 1, csv[to++] = comma) {
      if (((buffer[offset + 1 + ((index + 2) >> 3)] as number) >> ((index + 2) & 7)) & 1) continue;
      const form = this.forms[index] as WireForm;
      if (form.bytes > 0) {
        const value = numberAt(buffer, from, form);
        to =
          typeof value === "number" && value > 0 && (value | 0) === value
            ? writeDigits(csv, to, value | 0)
            : writeNumber(csv, to, value);
        from += form.bytes;
        continue;
      }
      let length = buffer[from++] as number;
      if (length > lengthMark) {
        const size = length === 0xfe ? 8 : length - lengthMark + 1;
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

function numberAt(buffer: Buffer, at: number, { bytes, isDouble, isUnsigned }: WireForm): number | bigint {
  if (isDouble) return buffer.readDoubleLE(at);
  if (bytes < 8) return isUnsigned ? buffer.readUIntLE(at, bytes) : buffer.readIntLE(at, bytes);
  if (buffer.readInt32LE(at + 4) === 0) return buffer.readUInt32LE(at);
  return isUnsigned ? buffer.readBigUInt64LE(at) : buffer.readBigInt64LE(at);
}

/** Writes a positive 32-bit integer without creating a string. Returns its end. */
function writeDigits(csv: Buffer, start: number, value: number): number {
  let end = start + 1;
  for (let power = 10; power <= value; power *= 10) end += 1;
  for (let at = end, rest = value; at > start; rest = (rest / 10) | 0) csv[--at] = 0x30 + (rest % 10);
  return end;
}

function writeNumber(csv: Buffer, start: number, value: number | bigint): number {
  // Unlike `String`, JSON does not keep the text in V8's cache of numbers, which would fill the old generation.
  const text = typeof value === "bigint" ? `${value}` : Object.is(value, -0) ? "-0" : JSON.stringify(value);
  for (let index = 0; index < text.length; index += 1) csv[start + index] = text.charCodeAt(index);
  return start + text.length;
}

function unfitError({ name, type }: Field, value: string): DatasetError {
  const what = `column ${JSON.stringify(name)} has the value ${value}, which ${typeText(type)} cannot hold`;
  const other = type.kind === "boolean" || type.kind === "decimal" ? "a wider type" : "a string";
  return new DatasetError("unsupported-type", `${what}; declare ${other} with read.schema, or convert it in a query`);
}
