// The queries of the stored stream checkpoints. `write-streams.ts` runs them on the first file with the release that a sample is of.
// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { mkdir, writeFile } from "node:fs/promises";
import {
  approxCountDistinct,
  collectList,
  collectSet,
  count,
  expr,
  first,
  nullifzero,
  zeroifnull,
  interval,
  last,
  maxBy,
  percentileApprox,
  sessionWindow,
  stddev,
  struct,
  sum,
  t,
  timeWindow,
  type Context,
} from "@tutti/dataset";
import { stream, type OutputMode } from "@tutti/dataset/streaming";

// oxlint-disable-next-line typescript/no-explicit-any
type Loose = any;

export const Event = struct({ id: t.int, key: t.string, at: t.timestamp });
const event = (id: number, second: number) => ({
  id,
  key: id % 2 === 0 ? "even" : "odd",
  at: new Date(Date.UTC(2026, 0, 1, 0, 0, second)),
});

/** The second file continues the groups of the first, and its last row closes them. */
export const files = [
  [event(1, 1), event(2, 2), event(3, 3), event(4, 4), event(5, 5)],
  [event(6, 6), event(7, 7), event(3, 8), event(9, 500)],
];

export async function writeEvents(directory: string, index: number): Promise<void> {
  await mkdir(directory, { recursive: true });
  await writeFile(`${directory}/${index}.json`, (files[index] ?? []).map((row) => JSON.stringify(row)).join("\n"));
}

/** The path is relative, because the checkpoint has it. */
export const eventsOf = (tutti: Context): Loose => stream(tutti).schema(Event).json("events");

const bounded = (c: Loose) => ({
  first: first(c.id),
  last: last(c.id),
  latest: maxBy(c.id, c.at),
  deviation: stddev(c.id),
  set: collectSet(c.id),
  distinct: approxCountDistinct(c.id),
  median: percentileApprox(c.id, 0.5),
});
const timed = (events: Loose): Loose => events.withWatermark("at", "1 minute");

export type StoredQuery = readonly [mode: OutputMode, build: (events: Loose) => Loose];

/**
 * The query of `stream-means-v2.json`, which release 0.1.1 has written. Versions 1 and 2 compare the shape of the plan.
 * This plan has the name of a computed key, the copy of a plain key, and an expression of aggregates.
 */
export const means: StoredQuery = [
  "complete",
  (events) =>
    events.groupBy("key", (c: Loose) => c.id.gt(2).as("isLate")).agg((c: Loose) => ({ mean: sum(c.id).div(count()) })),
];

export const queries: Readonly<Record<string, StoredQuery>> = {
  sums: ["complete", (events) => events.groupBy("key").agg((c: Loose) => ({ n: count(), total: sum(c.id) }))],
  bounded: ["complete", (events) => events.groupBy("key").agg(bounded)],
  lists: [
    "complete",
    (events) => events.groupBy("key").agg((c: Loose) => ({ all: collectList(c.id), first: first(c.id) })),
  ],
  windows: [
    "append",
    (events) =>
      timed(events)
        .groupBy((c: Loose) => timeWindow(c.at, "1 minute"))
        .agg(bounded),
  ],
  sessions: [
    "append",
    (events) =>
      timed(events)
        .groupBy("key", (c: Loose) => sessionWindow(c.at, "10 seconds"))
        .agg((c: Loose) => ({ latest: maxBy(c.id, c.at), n: count() })),
  ],
  // These calls had other types or other resolved forms.
  retyped: [
    "complete",
    (events) =>
      events
        .groupBy((c: Loose) => c.id.cast(t.byte).mod(2).as("odd"))
        .agg(() => ({ most: expr("max(cast(id as tinyint) * 2)"), total: expr("sum(cast(id as decimal(5,2)) * 2D)") })),
  ],
  rewritten: [
    "complete",
    (events) =>
      events
        .groupBy(
          (c: Loose) => nullifzero(c.id.mod(2)).as("odd"),
          (c: Loose) => c.at.cast(t.date).gt("2025-06-01").as("isRecent"),
        )
        .agg((c: Loose) => ({ total: sum(zeroifnull(c.id)), n: count() })),
  ],
  distinct: ["append", (events) => events.select("id").distinct()],
  limit: ["append", (events) => events.limit(6)],
  join: [
    "append",
    (events) =>
      timed(events).join(timed(events).toDF("other", "otherKey", "later"), (left: Loose, right: Loose) =>
        left.id.eq(right.other).and(right.later.between(left.at, left.at.plus(interval({ seconds: 9 })))),
      ),
  ],
};
