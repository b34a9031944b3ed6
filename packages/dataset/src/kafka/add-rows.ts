import type { AnyFrame } from "../frame/columns/column-types.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { AvroRecords } from "./avro-form.ts";
import { recordOfRow, type RecordTarget } from "./record-of-row.ts";
import { bytesOf, type AddRecords, type NewRecord } from "./topic-log.ts";

/** Limits of a request. By default, brokers accept up to 1 MB for a partition. */
const requestMax = { records: 5_000, bytes: 500_000 } as const;

/** Adds all rows to a transaction. `after`: further records, which are sent together with the last rows. */
export async function addRows(
  add: AddRecords,
  rows: AnyFrame,
  target: RecordTarget,
  { after = [], signal }: { readonly after?: readonly NewRecord[]; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  let waiting: NewRecord[] = [];
  let bytes = 0;
  for await (const row of (rows as DataFrame).toLocalIterator(signal && { signal })) {
    const topic = target.topic ?? row["topic"];
    const encode =
      target.value instanceof AvroRecords && typeof topic === "string"
        ? await target.value.encoderFor(topic, signal)
        : undefined;
    const record = recordOfRow(row, target, encode);
    const size = bytesOf(record);
    if (waiting.length === requestMax.records || (waiting.length > 0 && bytes + size > requestMax.bytes)) {
      await add(waiting);
      waiting = [];
      bytes = 0;
    }
    waiting.push(record);
    bytes += size;
  }
  await add([...waiting, ...after]);
}
