// Calls of an addon that nothing guards, as those of a model are.
import { DuckDBInstance } from "@duckdb/node-api";

/** Counts its start in the first word. Then it has a native call pending until the second word is set. */
export async function infer(words: Int32Array): Promise<void> {
  const connection = await (await DuckDBInstance.create(":memory:", { threads: "1" })).connect();
  Atomics.add(words, 0, 1);
  while (Atomics.load(words, 1) === 0) await connection.run("SELECT sleep_ms(50)");
}
