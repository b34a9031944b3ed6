import { detailOf } from "@tutti/stdx";
import { extendMessage } from "../base/extend-message.ts";
import { shorten } from "../base/shorten.ts";
import type { AnyFrame } from "../frame/columns/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { AvroRecords } from "./avro-form.ts";
import { recordOfRow, type RecordTarget } from "./record-of-row.ts";
import { topicsCodeOf } from "./topics/topics-errors.ts";
import { bytesOf, type AddRecords, type NewRecord } from "./topic-log.ts";

/** Limits of a request. By default, brokers accept up to 1 MB for a partition. */
const requestMax = { records: 5_000, bytes: 500_000 } as const;

export interface AddOptions {
  /** The name of the sink, for errors. */
  readonly caller: string;
  /** Further records, which are sent together with the last rows. */
  readonly after?: readonly NewRecord[];
  readonly signal?: AbortSignal | undefined;
}

interface WaitingRow {
  readonly row: object;
  readonly record: NewRecord;
  readonly size: number;
}

/** Adds all rows to a transaction. */
export async function addRows(
  add: AddRecords,
  rows: AnyFrame,
  target: RecordTarget,
  { caller, after = [], signal }: AddOptions,
): Promise<void> {
  let waiting: WaitingRow[] = [];
  let bytes = 0;
  const send = (more: readonly NewRecord[]): Promise<void> =>
    add([...waiting.map(({ record }) => record), ...more]).catch((thrown: unknown) => {
      throw withRejectedRow(thrown, { caller, waiting });
    });
  for await (const row of (rows as DataFrame).toLocalIterator(signal && { signal })) {
    const topic = target.topic ?? row["topic"];
    const encode =
      target.value instanceof AvroRecords && typeof topic === "string"
        ? await target.value.encoderFor(topic, signal)
        : undefined;
    let record: NewRecord;
    try {
      record = recordOfRow(row, target, encode);
    } catch (thrown) {
      throw extendMessage(thrown, `${caller} cannot write the row ${shorten(row)}`);
    }
    const size = bytesOf(record);
    if (waiting.length === requestMax.records || (waiting.length > 0 && bytes + size > requestMax.bytes)) {
      await send([]);
      waiting = [];
      bytes = 0;
    }
    waiting.push({ row, record, size });
    bytes += size;
  }
  await send(after);
}

/** Names the row for which a request was rejected, if the error is about one. */
function withRejectedRow(
  thrown: unknown,
  { caller, waiting }: { readonly caller: string; readonly waiting: readonly WaitingRow[] },
): unknown {
  if (topicsCodeOf(thrown) === "record-too-large") {
    const [largest] = waiting.toSorted((left, right) => right.size - left.size);
    const remedy = "shorten or filter such rows, or raise max.message.bytes of the topic";
    return extendMessage(thrown, `the largest row of this request of ${caller} is ${shorten(largest?.row)}; ${remedy}`);
  }
  const wrong = detailOf(thrown, "no-partition");
  const missing = detailOf(thrown, "no-topic")?.topic;
  const compacted = detailOf(thrown, "no-key")?.topic;
  const causes: readonly (readonly [isCause: (record: NewRecord) => boolean, remedy: string])[] = [
    [
      (record) => record.topic === wrong?.topic && String(record.partition) === wrong.partition,
      "give it another partition, or NULL",
    ],
    [(record) => record.topic === missing, "create the topic, or filter such rows"],
    [(record) => record.topic === compacted && (record.key ?? null) === null, "give it a key, or filter such rows"],
  ];
  for (const [isCause, remedy] of causes) {
    const found = waiting.find(({ record }) => isCause(record));
    if (found !== undefined)
      return extendMessage(thrown, `${caller} cannot write the row ${shorten(found.row)}; ${remedy}`);
  }
  return thrown;
}
