import { createContext, type Context } from "@tutti/dataset";

/** Runs `use` on a context of its own, for metadata that a table keeps in Parquet. */
export async function withContext<T>(use: (tutti: Context) => Promise<T>): Promise<T> {
  const tutti = createContext({ sqlDialect: "duckdb" });
  try {
    return await use(tutti);
  } finally {
    await tutti.close();
  }
}
