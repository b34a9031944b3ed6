// The queries of `stream-repairs-v5.json`. Each checkpoint there was interrupted in the batch that repairs it.
import { count, struct, t, timeWindow, type Context, type DataFrame } from "@tutti/dataset";
import { stream, type StreamSource } from "@tutti/dataset/streaming";

/** Returns a source with one batch for each row. */
function sourceOf(rows: readonly object[]): StreamSource<number> {
  return {
    isReplayable: true,
    latest: async (after = 0) => (after < rows.length ? after + 1 : undefined),
    read: async (after, upTo) => rows.slice(after ?? 0, upTo),
  };
}

export function totalsOf(tutti: Context, shops: readonly string[]): DataFrame<{ shop: string; count: bigint }> {
  return stream(tutti)
    .schema(struct({ shop: t.string }))
    .from(sourceOf(shops.map((shop) => ({ shop }))))
    .groupBy("shop")
    .count();
}

export function windowsOf(tutti: Context, times: readonly string[]): DataFrame<{ n: bigint }> {
  return stream(tutti)
    .schema(struct({ at: t.timestamp }))
    .from(sourceOf(times.map((time) => ({ at: new Date(time) }))))
    .withWatermark("at", "1 second")
    .groupBy((c) => timeWindow(c.at, "1 minute"))
    .agg(() => ({ n: count() }))
    .select("n");
}
