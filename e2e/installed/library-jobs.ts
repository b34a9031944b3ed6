// One job of each library, as a user's program. check-jobs.ts copies it into a project: node library-jobs.ts [WORKER-COMMAND…]
// Without a command, the jobs run on threads.
import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createContext, struct, sum, t, udaf, udf } from "@tutti/dataset";
import { createGraph } from "@tutti/dataset/graph";
import { mapReduce, type Emit } from "@tutti/dataset/mapreduce";
import { linearRegression } from "@tutti/dataset/ml";
import { stream } from "@tutti/dataset/streaming";
import { createExecutor, type Executor } from "@tutti/runtime";
import { startClusterExecutor } from "@tutti/runtime/cluster";

async function openExecutor([command, ...args]: readonly string[]): Promise<Executor> {
  // With so little memory, shuffles go through files.
  if (command === undefined) return createExecutor({ threads: 2, memoryBytesMax: 100 });
  return await startClusterExecutor({
    onListening({ host, port }) {
      const worker = spawn(command, [...args, "--master", `${host}:${port}`], {
        stdio: ["ignore", "ignore", "inherit"],
      });
      worker.unref();
      process.on("exit", () => worker.kill("SIGKILL"));
    },
  });
}

const executor = await openExecutor(process.argv.slice(2));
const tutti = createContext({ executor, partitionCount: 2, partitionedPlans: "always" });
const folder = await mkdtemp(path.join(tmpdir(), "tutti-jobs-"));
const factor = 10;
const scaled = udf([t.double], t.double, (value) => value * factor);

const jobs = {
  async rdd() {
    const numbers = tutti.parallelize([1, 2, 3, 4, 5]);
    const seen = tutti.accumulator(0);
    const tens = numbers.map((value) => {
      seen.add(1);
      return value * factor;
    });
    assert.deepEqual([await tens.reduce((a, b) => a + b), seen.value(), await tens.max()], [150, 5, 50]);
    assert.equal((await numbers.takeSample(5)).length, 5);
    assert.deepEqual([(await numbers.stats()).variance, await numbers.countApproxDistinct()], [2, 5]);
    const pairs = numbers.map((value) => [value % 2, value] as const);
    assert.deepEqual(await pairs.lookup(1), [1, 3, 5]);
    assert.deepEqual(await pairs.groupByKey().sortByKey({ ascending: false }).keys().collect(), [1, 0]);
  },

  async udf() {
    const product = udaf([t.double], t.double, { zero: () => 1, add: (all, one) => all * one, finish: (all) => all });
    const frame = tutti.createDataFrame([{ n: 2 }, { n: 3 }], struct({ n: t.double }));
    assert.deepEqual(await frame.agg((c) => ({ all: product(scaled(c.n)) })).collect(), [{ all: 600 }]);
  },

  async mapReduce() {
    const add = (word: string, counts: readonly { n: number }[], emit: Emit<string, { n: number }>): void =>
      emit(word, { n: counts.reduce((all, { n }) => all + n, 0) });
    const { output } = await mapReduce(tutti, {
      input: tutti.parallelize(["a", "b", "a"]),
      map: (word, emit: Emit<string, { n: number }>) => emit(word, { n: factor }),
      combine: add,
      group: (word) => word,
      reduce: add,
      output: path.join(folder, "counts"),
    });
    assert.equal(await readFile(path.join(output, "part-r-00000"), "utf8"), 'a\t{"n":20}\nb\t{"n":10}\n');
  },

  async graph() {
    const edges = tutti.parallelize([1, 2, 5]).map((source) => ({ source, target: source + 1 }));
    const components = await createGraph({ edges }).connectedComponents();
    assert.deepEqual(Object.fromEntries(await components.collect()), { 1: 1, 2: 1, 3: 1, 5: 5, 6: 5 });
  },

  async ml() {
    const points = tutti.createDataFrame([1, 2, 4].map((x) => ({ x, y: 3 * x + 1 })));
    const model = await linearRegression({ features: ["x"], label: "y" }).fit(points);
    const rows = await model.transform(points).orderBy("x").collect();
    assert.deepEqual(
      rows.map(({ prediction }) => prediction?.toFixed(3)),
      ["4.000", "7.000", "13.000"],
    );
  },

  async stream() {
    await writeFile(path.join(folder, "1.json"), '{"key":"a","n":1}\n{"key":"a","n":2}\n');
    const written: unknown[] = [];
    const query = await stream(tutti)
      .schema(struct({ key: t.string, n: t.double }))
      .json(path.join(folder, "*.json"))
      .groupBy("key")
      .agg((c) => ({ total: sum(scaled(c.n)) }))
      .writeTo(async (rows) => void written.push(...(await rows.collect())), {
        mode: "complete",
        trigger: "available-now",
      });
    await query.finished;
    assert.deepEqual(written, [{ key: "a", total: 30 }]);
  },
};

let taskCount = 0;
executor.events.on("taskFinished", () => (taskCount += 1));
try {
  for (const [name, job] of Object.entries(jobs)) {
    taskCount = 0;
    await job();
    assert.ok(taskCount > 0, `${name} ran no task on the executor`);
    console.log(`${name}: ${taskCount} tasks`);
  }
} finally {
  await tutti.close();
  await rm(folder, { recursive: true });
}
