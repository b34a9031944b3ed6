import { timestamp } from "../../values/values.ts";
import type { StreamSource } from "../../frame/streams/stream-source.ts";

interface RateOffset {
  readonly startMs: number;
  readonly count: number;
}

/** A query that continues after a long time has many rows to catch up with. */
const batchRowsMax = 1_000_000;

/** Creates rows at a constant rate, for tests and measurements. */
export function rateSource(rowsPerSecond: number): StreamSource<RateOffset> {
  let isFrozen = false;
  return {
    isReplayable: true,
    async latest(after) {
      const startMs = after?.startMs ?? Date.now();
      const count = Math.floor(((Date.now() - startMs) * rowsPerSecond) / 1000);
      if (isFrozen || (after !== undefined && count <= after.count)) return undefined;
      return { startMs, count: Math.min(count, (after?.count ?? 0) + batchRowsMax) };
    },
    async read(after, { startMs, count }) {
      const first = after?.count ?? 0;
      return Array.from({ length: count - first }, (_, index) => {
        const micros = BigInt(startMs) * 1000n + BigInt(Math.round(((first + index) * 1e6) / rowsPerSecond));
        return { timestamp: timestamp(micros), value: BigInt(first + index) };
      });
    },
    lag: async (after) =>
      after && Math.max(0, Math.floor(((Date.now() - after.startMs) * rowsPerSecond) / 1000) - after.count),
    async freeze() {
      isFrozen = true;
    },
  };
}
