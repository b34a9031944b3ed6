// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { col, sessionWindow, struct, t } from "../../../src/index.ts";
import type { Loose } from "./random-query.ts";

const gapMs = 2500;
const columns = {
  state: struct({ times: t.array(t.double) }),
  rows: struct({ key: t.string.nullable(), n: t.long }),
};

/** Keeps the times of a key until its timeout, after which no row can join its visits. */
function updateVisits({ key, rows, state, hasTimedOut }: Loose): Loose {
  const times: number[] = [...(state?.times ?? []), ...rows.map((row: Loose) => row.at.toDate().getTime())];
  times.sort((left, right) => left - right);
  if (!hasTimedOut) return { state: { times }, timeoutAt: new Date((times.at(-1) ?? 0) + gapMs) };
  const visits: { key: unknown; n: bigint }[] = [];
  for (const [index, ms] of times.entries()) {
    if (ms - (times[index - 1] ?? -Infinity) > gapMs) visits.push({ key: key.key, n: 0n });
    visits.at(-1)!.n += 1n;
  }
  return { rows: visits };
}

/** Counts the rows of each visit of a key: by `mapWithState`, or for the reference by session windows. */
export function visitsOf(frame: Loose, isReference: boolean): Loose {
  if (!isReference) return frame.groupBy("key").mapWithState(updateVisits, columns);
  const visits = frame.groupBy("key", sessionWindow(col("at") as Loose, `${gapMs} milliseconds`)).count();
  return visits.select("key", col("count").as("n"));
}

/** Numbers the groups with an even count, and those with an odd one. The state has no timeout. */
export function numbersOf(counts: Loose, isReference: boolean): Loose {
  const kinds = counts.select((c: Loose) => c.count.mod(2).as("kind"));
  if (isReference) return kinds.selectExpr("kind", "bigint(row_number() OVER (PARTITION BY kind ORDER BY kind)) AS n");
  const update = ({ key, rows, state }: Loose): Loose => {
    const first: bigint = (state?.last ?? 0n) + 1n;
    const numbered = rows.map((_: unknown, index: number) => ({ kind: key.kind, n: first + BigInt(index) }));
    return { state: { last: numbered.at(-1).n }, rows: numbered };
  };
  const types = { state: struct({ last: t.long }), rows: struct({ kind: t.long.nullable(), n: t.long }) };
  return kinds.groupBy("kind").mapWithState(update, types);
}
