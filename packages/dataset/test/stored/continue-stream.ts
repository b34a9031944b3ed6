// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { access, rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished } from "vitest";
import type { Context } from "@tutti/dataset";
import { Event, eventsOf, files, type StoredQuery, writeEvents } from "./stream-queries.ts";

/** For each later version than 2, the query that the quick tests continue. The long tests have the others. */
export const quickQueries: Readonly<Record<string, string>> = { v3: "retyped", v4: "lists", v5: "sums" };

const textsOf = (rows: readonly Record<string, unknown>[]): string[] =>
  rows
    .map(({ batch: _batch, ...row }) =>
      JSON.stringify(row, (name, value: unknown) => {
        if (name === "set") return (value as number[]).toSorted((a, b) => a - b);
        return typeof value === "bigint" || typeof value === "number" ? Number(value).toFixed(9) : value;
      }),
    )
    .sort();

/** Continues a stored checkpoint over the second file, and checks that it gives the result of all rows. */
export async function checkContinuation(
  tutti: Context,
  {
    sample,
    name,
    query: [mode, build],
  }: { readonly sample: string; readonly name: string; readonly query: StoredQuery },
): Promise<void> {
  const before = process.cwd();
  const stored = await unpackStored(new URL(sample, import.meta.url));
  process.chdir(stored);
  onTestFinished(async () => {
    process.chdir(before);
    await rm(stored, { recursive: true });
  });
  let last: Record<string, unknown>[] = [];
  const target =
    mode === "append"
      ? { directory: `outputs/${name}` }
      : async (rows: { collect(): Promise<typeof last> }) => void (last = await rows.collect());
  await access(`checkpoints/${name}`);
  // The first run only upgrades the checkpoint, and the second one reads what the first has stored.
  for (const index of [0, 1]) {
    await writeEvents("events", index);
    await (
      await build(eventsOf(tutti)).writeTo(target, {
        mode,
        checkpoint: `checkpoints/${name}`,
        trigger: "available-now",
      })
    ).finished;
  }
  const closed = files.flat().filter(({ id }) => id !== 9 || !["windows", "sessions"].includes(name));
  const expected = await build(tutti.createDataFrame(closed as never[], Event)).collect();
  expect(textsOf(mode === "append" ? await tutti.read.parquet(`outputs/${name}`).collect() : last)).toEqual(
    textsOf(expected),
  );
}
