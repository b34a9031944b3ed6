import { randomUUID } from "node:crypto";
import { cp, mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { count, createContext, lit, struct, t, timestamp, timeWindow, type DataFrame } from "../src/index.ts";
import { stream } from "../src/streaming/index.ts";
import { installPeer, peerVersions } from "./peer-process.ts";
import { startPython } from "./python-process.ts";

const Event = struct({ at: t.timestamp, k: t.long });
const reference = `Structured Streaming of Spark ${peerVersions.Spark}, local[2]`;

interface Run {
  readonly directory: string;
  readonly checkpoint: string;
  readonly filesPerBatch: number;
  readonly isTimed: boolean;
}

/** Streams beside Spark's Structured Streaming, which is installed from PyPI. */
export const benchmark: Benchmark = {
  name: "streams",
  async open() {
    const folder = await mkdtemp(path.join(tmpdir(), "tutti-streams-bench-"));
    const tutti = createContext();
    const script = path.join(import.meta.dirname, "spark-streams.py");
    const spark = await startPython<number>(script, [], installPeer("Spark"));

    const runOurs = async ({ directory, checkpoint, filesPerBatch, isTimed }: Run): Promise<number> => {
      const latest = new Map<string, number>();
      const events = stream(tutti).schema(Event).parquet(directory, { filesPerBatch });
      const grouped = isTimed ? events.groupBy((c) => timeWindow(c.at, "1 minute"), "k") : events.groupBy("k");
      const counts = grouped.agg(() => ({ n: count() })) as unknown as DataFrame;
      const keep = async (rows: DataFrame): Promise<void> => {
        for (const { n, ...key } of await rows.collect())
          latest.set(`${String(key["k"])} ${text(key["window"])}`, Number(n));
      };
      const query = await counts.writeTo(keep, { mode: "update", trigger: "available-now", checkpoint });
      await query.finished;
      return [...latest.values()].reduce((sum, n) => sum + n, 0);
    };
    const runSpark = (run: Run): Promise<number> => spark.ask<number>(run);
    const caseOf = (name: string, options: CaseOptions): BenchmarkCase => {
      const directory = path.join(folder, randomUUID());
      const { fileCount, rowCount, keyCount, unit, isTimed } = options;
      const run = (): Run => ({ directory, checkpoint: path.join(folder, randomUUID()), filesPerBatch: 1, isTimed });
      return {
        name,
        unit,
        unitCount: unit === "batches" ? fileCount : fileCount * rowCount,
        reference,
        async prepare() {
          await mkdir(directory);
          for (let file = 0; file < fileCount; file += 1) {
            const rows = Array.from({ length: rowCount }, (_, index) => ({
              at: timestamp(BigInt(file * rowCount + index) * 10_000n),
              k: BigInt((index * 7919) % keyCount),
            }));
            await tutti.createDataFrame(rows, Event).write.parquet(path.join(directory, `f=${file}`));
          }
        },
        runOurs: () => runOurs({ ...run(), directory: path.join(directory, "*", "*.parquet") }),
        runReference: () => runSpark({ ...run(), directory: path.join(directory, "*", "*.parquet") }),
      };
    };
    /** Continues a query whose state has many keys. */
    const growthCase = (keyCount: number): BenchmarkCase => {
      const batchCount = 20;
      const rowCount = 1_000;
      const templates = path.join(folder, randomUUID());
      const engines = [runOurs, runSpark].map((run) => {
        const directory = path.join(folder, randomUUID());
        const checkpoint = path.join(folder, randomUUID());
        const command = {
          directory: path.join(directory, "*", "*.parquet"),
          checkpoint,
          filesPerBatch: 1,
          isTimed: false,
        };
        return { directory, run: () => run(command) };
      });
      const runWith = async ({ directory, run }: (typeof engines)[number]): Promise<number> => {
        for (let batch = 0; batch < batchCount; batch += 1)
          await cp(path.join(templates, `f=${batch}`), path.join(directory, `f=${randomUUID()}`), { recursive: true });
        return await run();
      };
      const [ours, sparks] = engines as [(typeof engines)[number], (typeof engines)[number]];
      return {
        name: `batches of 1,000 rows, with ${keyCount.toLocaleString("en")} keys in the state`,
        unit: "batches",
        unitCount: batchCount,
        reference,
        async prepare() {
          const at = timestamp(0n);
          for (let batch = 0; batch < batchCount; batch += 1) {
            const rows = Array.from({ length: rowCount }, (_, index) => ({
              at,
              k: BigInt((index * 999_983 + batch * 7919) % keyCount),
            }));
            await tutti.createDataFrame(rows, Event).write.parquet(path.join(templates, `f=${batch}`));
          }
          for (const { directory, run } of engines) {
            const all = tutti.rangeFrame(0, keyCount).select(
              () => lit(at).as("at"),
              (c) => c.id.as("k"),
            );
            await all.write.parquet(path.join(directory, "f=all"));
            await run();
          }
        },
        runOurs: () => runWith(ours),
        runReference: () => runWith(sparks),
      };
    };
    return {
      processIds: [spark.hello],
      cases: [
        caseOf("40 batches of 100 rows, with a checkpoint", {
          fileCount: 40,
          rowCount: 100,
          keyCount: 50,
          unit: "batches",
          isTimed: false,
        }),
        caseOf("counts by key and minute", {
          fileCount: 4,
          rowCount: 250_000,
          keyCount: 100,
          unit: "rows",
          isTimed: true,
        }),
        ...[10_000, 100_000, 1_000_000].map(growthCase),
      ],
      async close() {
        spark.close();
        await tutti.close();
        await rm(folder, { recursive: true });
      },
    };
  },
};

interface CaseOptions {
  readonly fileCount: number;
  readonly rowCount: number;
  readonly keyCount: number;
  readonly unit: "batches" | "rows";
  readonly isTimed: boolean;
}

function text(window: unknown): string {
  return window === undefined ? "" : String((window as { readonly start: unknown }).start);
}
