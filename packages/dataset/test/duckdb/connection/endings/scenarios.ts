import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startLocalCluster, type LocalOptions } from "../../../../../runtime/test/cluster/local-cluster.ts";
import { createContext, max, struct, t, udf, type Context } from "../../../../src/index.ts";

/** A program that stops a query, and how the program must end. */
export interface Scenario {
  /** Expected exit status. Default: 0. */
  readonly status?: number;
  /** Expected output, in one line. */
  readonly says: string;
  /** Expected part of the error output. Default: no error output. */
  readonly error?: string;
  /** Runs in a process of its own. `file`: a Parquet file with four million numbers in the column `id`. */
  readonly run: (file: string, delayMs: number) => Promise<void>;
}

const say = (line: unknown): void => console.log(String(line));

const codeOf = (thrown: unknown): unknown => (thrown as { readonly code?: unknown }).code;

/** Reads rows for much longer than a scenario waits. */
function readRows(
  tutti: Context,
  file: string,
  options: { timeoutMs?: number; signal?: AbortSignal } = {},
): Promise<unknown> {
  return tutti
    .parquetRows<{ id: bigint }>(file)
    .map((row) => {
      let value = Number(row.id);
      for (let round = 0; round < 20_000; round += 1) value += round;
      return value;
    })
    .sum(options)
    .catch(codeOf);
}

/** An endless function that the engine calls. */
const endless = udf([t.long], t.long, (value) => {
  for (;;) if (value < 0n) return value;
});

const slow = udf([t.long], t.long, (value) => {
  let sum = 0;
  for (let round = 0; round < 1_000; round += 1) sum += round;
  return value + BigInt(sum);
});

async function onCluster(
  options: LocalOptions,
  use: (tutti: Context, cluster: Awaited<ReturnType<typeof startLocalCluster>>) => Promise<void>,
): Promise<void> {
  const cluster = await startLocalCluster(options);
  const tutti = createContext({ executor: await cluster.comeBack(), partitionedPlans: "always" });
  try {
    await use(tutti, cluster);
  } finally {
    await tutti.close();
    await cluster.close();
  }
}

const never = new Promise<never>(() => undefined);

export const scenarios: Readonly<Record<string, Scenario>> = {
  timeout: {
    says: "timeout",
    async run(file, delayMs) {
      const tutti = createContext({ threads: 2 });
      say(await readRows(tutti, file, { timeoutMs: delayMs }));
      await tutti.close();
    },
  },
  "timeout-of-batches": {
    says: "timeout",
    async run(file, delayMs) {
      const tutti = createContext({ threads: 2, partitionedPlans: "always" });
      const batches = tutti.read
        .schema(struct({ id: t.long }))
        .parquet(file)
        .mapBatches(
          (rows) => {
            const endMs = Date.now() + 1_500;
            while (Date.now() < endMs);
            return rows;
          },
          struct({ id: t.long }),
        );
      say(await batches.count({ timeoutMs: delayMs }).catch(codeOf));
      await tutti.close();
    },
  },
  signal: {
    says: "canceled",
    async run(file, delayMs) {
      const tutti = createContext({ threads: 2 });
      const controller = new AbortController();
      setTimeout(() => controller.abort(), delayMs);
      say(await readRows(tutti, file, { signal: controller.signal }));
      await tutti.close();
    },
  },
  close: {
    says: "executor-closed",
    async run(file, delayMs) {
      const tutti = createContext({ threads: 2 });
      const reading = readRows(tutti, file);
      setTimeout(() => void tutti.close(), delayMs);
      say(await reading);
    },
  },
  "endless-function": {
    says: "timeout",
    async run(file, delayMs) {
      const tutti = createContext({ threads: 2, partitionedPlans: "always" });
      const frame = tutti.read.schema(struct({ id: t.long })).parquet(file);
      say(
        await frame
          .select((c) => endless(c.id).as("id"))
          .collect({ timeoutMs: delayMs })
          .catch(codeOf),
      );
      await tutti.close();
    },
  },
  "garbage-collection": {
    says: "done",
    async run(file) {
      setFlagsFromString("--expose-gc");
      const collectGarbage = runInNewContext("gc") as () => void;
      const collecting = udf([t.long], t.long, (value) => {
        if (value % 25_000n === 0n) collectGarbage();
        return value;
      });
      const tutti = createContext({ partitionedPlans: "never" });
      const ids = tutti.read
        .schema(struct({ id: t.long }))
        .parquet(file)
        .limit(100_000);
      const frame = ids.select((c) => collecting(c.id).as("id"));
      await frame.collect();
      await frame.select(max("id")).collect();
      await tutti.sql`select * from ${frame}`.collect();
      await frame.write.mode("overwrite").csv(`${file}-${process.pid}`);
      await frame.cache().count();
      await tutti.close();
      say("done");
    },
  },
  worker: {
    says: "timeout",
    run: (file, delayMs) =>
      onCluster({ workerCount: 1, worker: { slotCount: 2 } }, async (tutti) => {
        say(await readRows(tutti, file, { timeoutMs: delayMs }));
      }),
  },
  speculation: {
    says: "4",
    run: (file) =>
      onCluster({ master: { speculation: { minimumMs: 50, quantile: 0.5 } } }, async (tutti, { directory }) => {
        const count = await tutti
          .parallelize([0, 1, 2, 3], { partitionCount: 4 })
          .mapPartitions(async function* (rows) {
            const [row = 0] = [...rows];
            const { existsSync, writeFileSync } = process.getBuiltinModule("node:fs");
            const marker = `${directory}/first-attempt`;
            if (row === 3 && !existsSync(marker)) {
              writeFileSync(marker, "");
              const { createContext: open } = await import("@tutti/dataset");
              // Keeps the engine busy in this thread until the attempt is stopped.
              for (;;) await open().read.parquet(file).groupBy("id").count().collect();
            }
            yield row;
          })
          .count();
        say(count);
      }),
  },
  exit: {
    status: 3,
    says: "exits",
    async run(file, delayMs) {
      void readRows(createContext({ threads: 2 }), file);
      setTimeout(() => {
        say("exits");
        process.exit(3);
      }, delayMs);
      await never;
    },
  },
  "uncaught-error": {
    status: 1,
    says: "throws",
    error: "Error: nobody catches this",
    async run(file, delayMs) {
      void readRows(createContext({ threads: 2 }), file);
      setTimeout(() => {
        say("throws");
        throw new Error("nobody catches this");
      }, delayMs);
      await never;
    },
  },
  end: {
    says: "timeout",
    async run(file, delayMs) {
      say(await readRows(createContext({ threads: 2 }), file, { timeoutMs: delayMs }));
    },
  },
  "exit-in-process": {
    status: 3,
    says: "exits",
    async run(file, delayMs) {
      const frame = createContext()
        .read.schema(struct({ id: t.long }))
        .parquet(file);
      void frame.select((c) => slow(c.id).as("id")).count();
      setTimeout(() => {
        say("exits");
        process.exit(3);
      }, delayMs);
      await never;
    },
  },
  "uncaught-error-in-process": {
    status: 1,
    says: "throws",
    error: "Error: nobody catches this",
    async run(file, delayMs) {
      const frame = createContext()
        .read.schema(struct({ id: t.long }))
        .parquet(file);
      void frame.select((c) => slow(c.id).as("id")).collect();
      setTimeout(() => {
        say("throws");
        throw new Error("nobody catches this");
      }, delayMs);
      await never;
    },
  },
};
