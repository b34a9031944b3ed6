import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { DuckDBConnection } from "@duckdb/node-api";
import { scaledSample } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Context, ContextOptions } from "../../src/index.ts";
import { expectExchangeBetweenWorkers } from "../rdd/on-workers.ts";
import { firstDifference, openReference, runReference } from "./compare.ts";
import { generateTables } from "./generate.ts";
import { queries } from "./queries.ts";
import { officialQueries } from "./reference.ts";
import { openTables, type Tables } from "./tables.ts";

export interface PartitionedRun {
  readonly open: (options: ContextOptions) => Promise<Context>;
  readonly scale: number;
  /** Sides of joins up to this size are broadcast. 0: both sides of each join with keys are shuffled. */
  readonly broadcastBytesMax: number;
  /** A small run has every fourth query from this index on, so that the four runs together have all. */
  readonly offset: 0 | 1 | 2 | 3;
}

/** Runs the queries in stages, and compares them with DuckDB's results for the official SQL. */
export function testPartitionedQueries({ open, scale, broadcastBytesMax, offset }: PartitionedRun): void {
  let directory: string;
  let tutti: Context;
  let tables: Tables;
  let reference: DuckDBConnection;
  beforeAll(async () => {
    directory = await mkdtemp(path.join(tmpdir(), "tutti-"));
    await generateTables(directory, scale);
    tutti = await open({ partitionedPlans: "always", broadcastBytesMax });
    tables = openTables(tutti, directory);
    reference = await openReference(directory);
  });
  afterAll(async () => {
    reference.closeSync();
    await tutti.close();
    await rm(directory, { recursive: true });
  });
  expectExchangeBetweenWorkers(() => [tutti]);

  test.each(
    scaledSample(
      queries.map((query, index) => [index + 1, query] as const),
      { stride: 4, offset },
    ),
  )("query %i of TPC-H in parts has the rows of the official SQL", async (number, query) => {
    const frame = query(tables);
    expect(await frame.explain()).toContain("== Stages ==");
    const ours = await frame.collect();
    const theirs = await runReference(reference, officialQueries[number - 1] ?? "");
    expect(theirs.length).toBeGreaterThan(0);
    expect(firstDifference(ours, theirs)).toBeUndefined();
  });
}
