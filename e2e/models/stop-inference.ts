// Stops tasks in each way while they run the example's model. It runs in the example's project, on `threads` or on a `worker`.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { createContext, struct, t } from "@tutti/dataset";
import { createExecutor } from "@tutti/runtime";
import { startClusterExecutor, startWorker } from "@tutti/runtime/cluster";

const modelFile = path.resolve("src/model.ts");
const embed = (text: string): Promise<Float32Array> =>
  (createRequire(modelFile)(modelFile) as { embed: typeof embed }).embed(text);

/** Marks its start with a file, and runs the model until a second file exists. */
async function infer(mark: string): Promise<never[]> {
  while (!existsSync(`${mark}.end`)) {
    await embed("word ".repeat(300));
    writeFileSync(mark, "");
  }
  return [];
}

async function untilStarted(mark: string): Promise<void> {
  while (!existsSync(mark)) await setTimeout(20);
}

let worker: ReturnType<typeof startWorker> | undefined;
const executor =
  process.argv[2] === "threads"
    ? createExecutor({ threads: 2 })
    : await startClusterExecutor({
        workersMin: 1,
        onListening: (master) => void (worker = startWorker({ master, slotCount: 2 })),
      });
const tutti = createContext({ executor });

for (const code of ["task-failed", "timeout", "canceled", "executor-closed"]) {
  const vectors = tutti
    .rangeFrame(4)
    .mapBatches(async () => [{ vector: await embed("a") }], struct({ vector: t.array(t.float) }), { batchSize: 1 });
  assert.equal((await vectors.collect())[3]?.vector.length, 384);
  const mark = path.resolve(randomUUID());
  const stop = new AbortController();
  const job = tutti.range(2, { partitionCount: 2 }).mapPartitions(async ([part]) => {
    if (part === 0) return await infer(mark);
    await untilStarted(mark);
    if (code === "task-failed") throw new Error("one bad document");
    return [];
  });
  const failed = assert.rejects(job.count({ signal: stop.signal, timeoutMs: code === "timeout" ? 2000 : 100_000 }), {
    code,
  });
  await untilStarted(mark);
  if (code === "canceled") stop.abort();
  if (code === "executor-closed") await tutti.close();
  await failed;
  // The last function never returns.
  if (code !== "executor-closed") writeFileSync(`${mark}.end`, "");
}
await (await worker)?.close();
console.log("survived");
