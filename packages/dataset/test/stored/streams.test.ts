// One stream checkpoint of each version. The long tests have further queries.
import { rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { count, createContext, struct, t } from "../../src/index.ts";
import { memorySink, stream, type StreamSource } from "../../src/streaming/index.ts";
import { checkContinuation, quickQueries } from "./continue-stream.ts";
import { checkGroupedQuery, quickGroupedQuery } from "./grouped-queries.ts";
import { means, queries } from "./stream-queries.ts";

const tutti = createContext({ timeZone: "UTC" });
afterAll(() => tutti.close());

test("a stream continues from a checkpoint of version 1", async () => {
  const checkpoint = await unpackStored(new URL("stream-checkpoint-v1.json", import.meta.url));
  const letters = [
    ["a", "b"],
    ["a", "c"],
    ["a", "d"],
  ];
  const source: StreamSource<number> = {
    isReplayable: true,
    latest: async (after = 0) => (after < letters.length ? after + 1 : undefined),
    read: async (after = 0) => (letters[after] ?? []).map((k) => ({ k })),
  };
  const counts = stream(tutti)
    .schema(struct({ k: t.string }))
    .from(source)
    .groupBy("k")
    .agg(() => ({ n: count() }));
  const sink = memorySink<{ k: string; n: bigint }>();
  // The second run reads what the first one has stored.
  for (let run = 0; run < 2; run += 1) {
    await (
      await counts.writeTo(sink, { mode: "complete", checkpoint, trigger: "available-now" })
    ).finished;
    letters.push(["a"]);
  }
  await rm(checkpoint, { recursive: true });
  expect(sink.rows.filter(({ k }) => k === "a").map(({ n }) => n)).toEqual([3n, 4n]);
  expect(sink.lastRows).toHaveLength(4);
});

test("a checkpoint of version 2 continues with a computed key and an expression of aggregates", () =>
  checkContinuation(tutti, { sample: "stream-means-v2.json", name: "means", query: means }));

test.each(Object.entries(quickQueries))(
  "a checkpoint of version %s continues with the result of all rows: %s",
  (version, name) =>
    checkContinuation(tutti, { sample: `stream-checkpoints-${version}.json`, name, query: queries[name]! }),
);

test("a grouped stream of release 0.2.0 adds to its stored totals", () => checkGroupedQuery(tutti, quickGroupedQuery));
