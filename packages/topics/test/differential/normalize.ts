import { hasLogAppendTime, readHeader } from "../../src/core/record-batch.ts";
import { batchesIn } from "../../src/log/batches-in.ts";
import { readRecords } from "../../src/log/read-records.ts";
import type { ByTopic } from "../../src/protocol/codec.ts";
import type { FetchedPartition } from "../../src/protocol/record-requests.ts";
import type { Exchange, Session } from "./session.ts";

/** Free text, and the address of the server. */
const ownFields: ReadonlySet<string> = new Set(["message", "errorMessage", "host", "port", "clusterId"]);
/** Fields that name a row. The protocol does not define the order of rows. */
const rowNames = ["topic", "name", "group", "key", "partition", "memberId", "producerId", "id"] as const;
const hourMs = 3_600_000;

function nameOfRow(row: unknown): string {
  return JSON.stringify(
    typeof row === "object" && row !== null ? rowNames.map((name): unknown => Reflect.get(row, name)) : row,
  );
}

/** Kafka may list a topic twice, with some of its partitions each time. */
function joinTopics(rows: readonly unknown[]): readonly unknown[] {
  if (!rows.every((row) => "topic" in Object(row))) return rows;
  const byTopic = Map.groupBy(rows as readonly ByTopic<unknown>[], ({ topic }) => topic);
  return Array.from(byTopic, ([topic, same]) => ({ topic, partitions: same.flatMap(({ partitions }) => partitions) }));
}

/** Returns the content of batches. Their sizes and first timestamps depend on the server that has converted them. */
function describeBatches(bytes: Uint8Array): readonly object[] {
  return Array.from(batchesIn(bytes), ({ batch }) => {
    const { byteCount: _, firstTimestampMs, ...header } = readHeader(batch);
    // A marker always has the time of the server.
    const isStamped = header.isControl || hasLogAppendTime(batch);
    const content = Array.from(readRecords(batch, readHeader(batch)), ({ timestampDelta, ...record }) => ({
      ...record,
      timestampMs: isStamped ? header.timestampMsMax : firstTimestampMs + timestampDelta,
    }));
    return { ...header, isStamped, content };
  });
}

/** A fetch may also list aborted transactions that start after its records. */
function withoutLaterAborts(row: Partial<FetchedPartition>): object {
  if (!row.aborted || row.records === undefined) return row;
  const lastOffset = [...batchesIn(row.records)].at(-1)?.header.lastOffset ?? -1;
  return {
    ...row,
    aborted: lastOffset < 0 ? null : row.aborted.filter(({ firstOffset }) => firstOffset <= lastOffset),
  };
}

/** Returns a response without the things that each server chooses freely: ids, times, texts and the order of rows. */
export function normalize(
  { request, response }: Exchange,
  { aliases, options }: Session,
  { isRequest = false } = {},
): unknown {
  const named = JSON.stringify(request);
  // Lists of everything also have the rows of other sequences, and Kafka's internal topics.
  const isForeign = (row: unknown): boolean => {
    const { topic, name, group, partitions, protocolType, state } = Object(row) as Record<string, unknown>;
    const title = topic ?? name ?? group;
    if (typeof title !== "string" || (partitions ?? protocolType ?? state) === undefined) return false;
    return !title.startsWith(options.prefix) && !aliases.has(title) && title !== "" && !named.includes(`"${title}"`);
  };
  const visit = (value: unknown, field: string): unknown => {
    if (value instanceof Uint8Array) {
      if (field !== "records") return Buffer.from(value).toString("hex");
      // The batch of a request may be malformed.
      return visit(isRequest ? { ...readHeader(value), sentBytes: value.length } : describeBatches(value), "batches");
    }
    if (Array.isArray(value)) {
      const rows = joinTopics(value)
        .filter((row) => !isForeign(row))
        .map((row) => visit(row, field));
      const isOrdered = field === "batches" || field === "content";
      return isOrdered ? rows : rows.toSorted((a, b) => nameOfRow(a).localeCompare(nameOfRow(b)));
    }
    if (typeof value === "object" && value !== null) {
      const fields = Object.entries(withoutLaterAborts(value)).filter(([name]) => !ownFields.has(name));
      return Object.fromEntries(fields.map(([name, inner]) => [name, visit(inner, name)]));
    }
    if (typeof value === "string" || field.startsWith("producerId"))
      return aliases.get(value as string | number) ?? value;
    return typeof value === "number" && value >= options.startMs && value < options.startMs + hourMs ? "<now>" : value;
  };
  return response === undefined ? "<connection closed>" : visit(response, "");
}
