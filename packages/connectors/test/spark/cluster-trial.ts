import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { Context, DatasetError } from "@tutti/dataset";
import type { Spark } from "@tutti/dataset/spark";
import { postgresTable, type PostgresOptions, type PostgresTable } from "../../src/postgres/index.ts";
import type { TestPostgres } from "../postgres/start-postgres.ts";
import type { SparkHosts } from "./start-hosts.ts";

export interface SparkTrial {
  readonly check: (name: string, run: () => Promise<unknown>) => Promise<void>;
  readonly tutti: Context;
  readonly spark: Spark;
  readonly postgres: TestPostgres;
}

export interface ClusterTrial extends SparkTrial {
  readonly hosts: SparkHosts;
}

/** Returns a name for a table or a directory. */
export function newName(): string {
  return `t${randomUUID().slice(0, 8)}`;
}

export function tableOf({ postgres: { url, password } }: SparkTrial, options: PostgresOptions): PostgresTable {
  return postgresTable({ url, password, ...options });
}

/** Runs a program in this process and on Spark, and compares the results. */
export function checkSame(
  { check, tutti, spark }: SparkTrial,
  title: string,
  run: (context: Context, name: string) => Promise<unknown>,
): Promise<void> {
  return check(title, async () => {
    const expected = await run(tutti, newName());
    assert.deepEqual(await run(spark, newName()), expected);
  });
}

/** Returns the fields of an error that both engines must share. */
export function failureOf(work: Promise<unknown>): Promise<unknown> {
  return work.then(
    () => assert.fail("the work has succeeded"),
    ({ code, maybeApplied, isConflict }: DatasetError) => ({ code, maybeApplied, isConflict }),
  );
}
