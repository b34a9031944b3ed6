import { readFile } from "node:fs/promises";
import type { Session } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
import { createContext } from "@tutti/dataset";
import { connectSpark } from "@tutti/dataset/spark";
import { logger, settings } from "./settings.ts";

interface ScriptOptions {
  readonly session: Session;
  readonly signal: AbortSignal;
  /** The address of a Spark cluster. undefined: the script runs in this process. */
  readonly spark?: string | undefined;
}

/** Runs a script of this folder. A lock lets one script run at a time, on all instances together. */
export async function runScript(file: string, { session, signal, spark }: ScriptOptions): Promise<void> {
  const script = await readFile(new URL(file, import.meta.url), "utf8");
  const run = async (lease: { readonly signal: AbortSignal }): Promise<void> => {
    // Queries wait for the commands of their context, so a script has its own.
    const context = spark
      ? await connectSpark(spark, { sqlWritesFiles: true })
      : createContext({ logger, sqlReadsFiles: true, sqlWritesFiles: true });
    try {
      const variables = { lake: settings.SHOP_LAKE, retention: `interval ${settings.SHOP_RETENTION}` };
      await context.runSqlScript(script, { file, variables, signal: lease.signal, timeoutMs: 300_000 });
      logger.info(`ran ${file} ${spark ? "on Spark" : "in this process"}`);
    } finally {
      await context.close();
    }
  };
  await createLock(session, "/shop/scripts").hold(run, { signal, passSignal: true });
}
