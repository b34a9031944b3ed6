// Runs single tasks of planned stages, as a worker does.
import { RuntimeError, type Stage } from "@tutti/runtime";
import { expect, test } from "vitest";
import { createContext, DatasetError, struct, t } from "../../../src/index.ts";
import type { StageProgram } from "../../../src/rdd/program.ts";
import { withInputFile } from "../../../src/rdd/tasks/element-error.ts";
import { runRddStage } from "../../../src/rdd/tasks/run-stage.ts";
import { jobOf, type Program } from "../watched-context.ts";
import { blocksOf, taskWithBudget } from "./budget.ts";

/** Each input of the task has the same blocks. */
async function runTask({ args, closures, inputs }: Stage, blocks: unknown[][], bytesMax = Infinity) {
  const { context, emitted, spilled } = taskWithBudget(bytesMax);
  const { slices, rowCount } = await runRddStage({ ...context, args, closures, inputs: inputs.map(() => blocks) });
  const outputs = [...emitted, slices].map((output) => output.flat());
  return { rows: outputs.flat(), sizes: outputs.map(({ length }) => length), rowCount, spilled };
}

const add = (a: number, b: number) => a + b;

test.each<[string, Program, number, number[]]>([
  ["a result that fits exactly", (rdd) => rdd.collect(), 1_500_000, [30]],
  ["a result above the budget", (rdd) => rdd.collect(), 600_000, [13, 13, 4]],
  ["a cache", (rdd) => rdd.cache().count(), Infinity, [...Array<number>(10).fill(3), 0]],
  ["a shuffle", (rdd) => rdd.repartition(2).count(), Infinity, [21, 9]],
  ["a shuffle with many slices", (rdd) => rdd.repartition(10).count(), Infinity, [27, 3]],
  ["a shuffle above the budget", (rdd) => rdd.repartition(2).count(), 600_000, [13, 13, 4]],
  ["a table that fits", (rdd) => rdd.distinct().count(), 2_000_000, [30]],
  ["a table above the budget", (rdd) => rdd.distinct().count(), 620_000, [13, 13, 4]],
])("a task emits rows of 50 kB as early as needed for %s", async (_, program, bytesMax, sizes) => {
  const blocks = blocksOf(30, 1, (n) => String(n).padEnd(49_996));
  const output = await runTask((await jobOf(program)).stages[0]!, blocks, bytesMax);
  expect([output.sizes, output.rowCount]).toEqual([sizes, 30]);
});

test("the task that distributes the rows of a sort stays within its budget", async () => {
  const { stages } = await jobOf((rdd) => rdd.sortBy((n) => n).count());
  expect(await runTask(stages[2]!, [[1], [1]], 0)).toMatchObject({ sizes: [1, 1, 0], rowCount: 2 });
});

test.each<[string, Program]>([
  ["groupByKey", (rdd) => rdd.keyBy(Number).groupByKey().collect()],
  ["reduceByKey", (rdd) => rdd.keyBy(Number).reduceByKey(add).collect()],
  ["cogroup", (rdd) => rdd.keyBy(Number).cogroup(rdd.keyBy(Number)).collect()],
  ["sortByKey", (rdd) => rdd.keyBy(Number).sortByKey().collect()],
  ["a skipped shuffle", (rdd) => rdd.keyBy(Number).partitionBy(1).mapValues(String).groupByKey().collect()],
])("spills do not change the result of %s", async (_, program) => {
  const stage = (await jobOf(program)).stages.at(-1)!;
  const blocks = blocksOf(5, 10, (n) => [n % 7, n]);
  const [plain, tight] = [await runTask(stage, blocks), await runTask(stage, blocks, 100)];
  expect(new Set(tight.rows)).toEqual(new Set(plain.rows));
  expect([plain.spilled.length > 0, tight.spilled.length > 0]).toEqual([false, true]);
});

test.each([
  [320, 0],
  [319, 1],
])("a skipped shuffle holds at most a quarter of a budget of %i bytes", async (bytesMax, spillCount) => {
  const { stages } = await jobOf((rdd) => rdd.keyBy(Number).partitionBy(1).mapValues(Number).partitionBy(1).collect());
  const blocks = blocksOf(1, 10, (n) => [n, n]);
  const { rows, spilled } = await runTask(stages.at(-1)!, blocks, bytesMax);
  expect([rows, spilled.length]).toEqual([blocks[0], spillCount]);
});

test("rows share no objects after a skipped shuffle if a function changes them", async () => {
  const { stages } = await jobOf((rdd) =>
    rdd
      .keyBy(Number)
      .partitionBy(1)
      .flatMapValues((n) => Array<{ n: number }>(2).fill({ n }))
      .partitionBy(1)
      .map(([, value]) => (value.n += 1))
      .collect(),
  );
  expect((await runTask(stages.at(-1)!, [[[0, 1]]])).rows).toEqual([2, 2]);
});

test("a task of take returns no surplus rows", async () => {
  const { stages } = await jobOf((rdd) => rdd.take(2));
  expect(await runTask(stages[0]!, [[1], [2, 3]])).toMatchObject({ rows: [1, 2], rowCount: 2 });
});

test.each<[string, Program]>([
  ["takeSample", (rdd) => rdd.takeSample(3, 5)],
  ["treeReduce", (rdd) => rdd.treeReduce(add)],
  ["treeAggregate", (rdd) => rdd.treeAggregate(1, { add, merge: add })],
])("%s has the same result by its summary as by its function", async (_, program) => {
  const stage = (await jobOf(program)).stages[0]!;
  const args = stage.args as StageProgram;
  const branches = args.branches.map((branch) => ({
    ...branch,
    steps: branch.steps.map((step) => ({ ...step, summary: undefined })),
  }));
  expect(branches).not.toEqual(args.branches);
  for (const blocks of [[], blocksOf(3, 10, Number)])
    expect(await runTask({ ...stage, args: { ...args, branches } }, blocks)).toEqual(await runTask(stage, blocks));
});

test.each<[string, Program, number[]]>([
  ["top", (rdd) => rdd.top(3, (n) => n % 7), [6, 13, 20]],
  ["takeOrdered", (rdd) => rdd.takeOrdered(3, (n) => n % 7), [0, 7, 14]],
])("a task of %s returns only the first of its extreme rows", async (_, program, expected) => {
  const stage = (await jobOf(program)).stages[0]!;
  expect((await runTask(stage, [])).rows).toEqual([]);
  expect((await runTask(stage, blocksOf(3, 10, Number))).rows).toEqual(expected);
});

test("a task of a job that has ended stops between two calls of mapBatches", async () => {
  let callCount = 0;
  const steps = [{ kind: "batches", fn: 0, batchSize: 1, schema: struct({ n: t.int }).schema }] as const;
  const args: StageProgram = {
    branches: [{ first: 0, partitionCount: 1, source: { kind: "rows", input: 0 }, steps }],
    sink: { kind: "count" },
  };
  const running = runRddStage({
    ...taskWithBudget(0).context,
    args,
    inputs: [[[1, 2, 3]]],
    closures: [() => [{ n: (callCount += 1) }]],
    checkpoint: () => (callCount > 0 ? Promise.reject(new Error("ended")) : undefined),
  });
  await expect(running).rejects.toThrow("ended");
  expect(callCount).toBe(1);
});

test("a stage can have more steps than the parser can nest loops", async () => {
  await using tutti = createContext();
  const next = (n: number) => [n + 1];
  let rdd = tutti.range(1, { partitionCount: 1 });
  for (let step = 0; step < 3000; step += 1) rdd = rdd.flatMap(next);
  expect(await rdd.collect()).toEqual([3000]);
});

test("errors of the executor and of the output do not blame the input file", () => {
  for (const error of [new RuntimeError("canceled", "ended"), new DatasetError("write-failed", "full")])
    expect(withInputFile(error, "input.txt")).toBe(error);
  expect(String(withInputFile(new DatasetError("not-a-pair", "bad"), "input.txt"))).toContain("input.txt");
});
