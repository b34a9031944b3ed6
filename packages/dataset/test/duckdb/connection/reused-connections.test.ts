import { expect, test } from "vitest";
import { connectEngine } from "../../../src/duckdb/connection/engine-instance.ts";
import type { EngineConnection } from "../../../src/duckdb/connection/engine-connection.ts";

async function withConnection<T>(use: (connection: EngineConnection) => Promise<T>, timeZone?: string): Promise<T> {
  const connection = await connectEngine({ timeZone: timeZone ?? "UTC" });
  try {
    return await use(connection);
  } finally {
    await connection.close();
  }
}

const valueOf = (sql: string, timeZone?: string): Promise<unknown> =>
  withConnection(async (connection) => (await connection.rows(`SELECT ${sql}`))[0]?.[0], timeZone);

test("a connection serves the next query of its time zone", async () => {
  const first = await valueOf("current_connection_id()", "Asia/Tokyo");
  expect(await valueOf("current_setting('TimeZone')")).toBe("UTC");
  expect(await valueOf("current_connection_id()", "Asia/Tokyo")).toBe(first);
  expect(await valueOf("current_setting('TimeZone')", "Asia/Tokyo")).toBe("Asia/Tokyo");
});

test.each<[string, (connection: EngineConnection) => unknown]>([
  ["a statement", (connection) => connection.run("SET VARIABLE own = 1")],
  ["a seed", (connection) => connection.open("SELECT SetSeed(0.5)", { isShort: true })],
  ["a stream", (connection) => connection.open("FROM range(1000000)")],
  ["an error", (connection) => connection.rows("SELECT error('no')").catch(() => undefined)],
  [
    "an interrupt",
    (connection) => void connection.rows("SELECT max(hash(range)) FROM range(1e15::BIGINT)").catch(() => undefined),
  ],
])("a connection is not used again after %s", async (_, use) => {
  const used = await withConnection(async (connection) => {
    const [[id] = []] = await connection.rows("SELECT current_connection_id()");
    await use(connection);
    return id;
  });
  expect(await valueOf("current_connection_id()")).not.toBe(used);
});

test("a closed connection rejects queries, and closing it again does not hand it out twice", async () => {
  const closed = await connectEngine();
  await closed.close();
  await closed.close();
  await expect(closed.rows("SELECT 1")).rejects.toThrow(/closed/);
  const ids = await Promise.all([1, 2].map(() => valueOf("current_connection_id()")));
  expect(new Set(ids).size).toBe(2);
});
