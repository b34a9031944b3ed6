// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { mkdir, mkdtemp, rename, writeFile } from "node:fs/promises";
import path from "node:path";
import { timestamp, type Context, type Struct, type Timestamp } from "../../src/index.ts";
import { memorySink, stream, type StreamOptions, type StreamProgress } from "../../src/streaming/index.ts";
import type { Loose } from "./random/random-query.ts";

export type { Loose };

/** A time, in seconds after the start of 2024. */
export const second = (count: number): Timestamp => timestamp(new Date(Date.UTC(2024, 0, 1) + count * 1000));

/** Creates a directory with an empty directory `in`. */
export async function newFolder(root: string): Promise<string> {
  const folder = await mkdtemp(path.join(root, "case-"));
  await mkdir(path.join(folder, "in"));
  return folder;
}

/** Moves a complete file into place. Rows become JSON lines. */
export async function deliver(name: string, content: string | Uint8Array | readonly object[]): Promise<void> {
  const draft = path.join(path.dirname(name), ".draft");
  await mkdir(path.dirname(name), { recursive: true });
  await writeFile(
    draft,
    Array.isArray(content) ? content.map((row) => `${JSON.stringify(row)}\n`).join("") : (content as string),
  );
  await rename(draft, name);
}

/** Processes the rows that exist. Returns the output and the reports of all batches. */
export async function runOnce(
  frame: Loose,
  options: StreamOptions = {},
  target?: unknown,
): Promise<{ rows: Loose[]; reports: StreamProgress[] }> {
  const sink = memorySink();
  const reports: StreamProgress[] = [];
  const onProgress = (report: StreamProgress): void => void reports.push(report);
  const query = await frame.writeTo(target ?? sink, { trigger: "available-now", onProgress, ...options });
  await query.finished;
  return { rows: [...sink.rows], reports };
}

/** Returns a function that runs a query on one list of rows after the other, and returns the output of all batches. */
export function feeder(tutti: Context, columns: Struct<Loose>) {
  return async (
    lists: readonly (readonly object[])[],
    build: (frame: Loose) => Loose,
    options: StreamOptions = {},
  ): Promise<Loose[]> => {
    const queue = stream(tutti).schema(columns).queue();
    const sink = memorySink();
    const query = await build(queue.frame).writeTo(sink, options);
    for (const rows of lists) {
      queue.add(...(rows as never[]));
      await query.processAllAvailable();
    }
    await query.stop();
    return [...sink.rows];
  };
}
