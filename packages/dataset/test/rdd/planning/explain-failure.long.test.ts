import { RuntimeError } from "@tutti/runtime";
import { withDetails } from "@tutti/stdx";
import { expect, test } from "vitest";
import { explainFailure } from "../../../src/rdd/planning/explain-failure.ts";
import { jobOf, openWatchedContext, type Program } from "../watched-context.ts";

const general = "use more partitions to make tasks smaller";

function ofMemory(error: RuntimeError, stage: number): RuntimeError {
  return withDetails(error, { kind: "failed-stage", stage }, { kind: "task-memory", advice: general });
}

test.each<[string[], Program]>([
  [[], (rdd) => rdd.map(Number).top(1)],
  [["values of one key"], (rdd) => rdd.distinct().count()],
  [["values of one key"], (rdd) => rdd.subtract(rdd).count()],
  [["values of one key"], (rdd) => rdd.groupBy(Number).partitionBy(1).count()],
  [["second RDD of cartesian"], (rdd) => rdd.cartesian(rdd).count()],
  [["whole partition"], (rdd) => rdd.zip(rdd).count()],
  [["whole partition"], (rdd) => rdd.pipe("cat").count()],
  [
    ["whole partition", "accumulated value"],
    (rdd) =>
      rdd
        .glom()
        .glom()
        .reduce((left) => left),
  ],
])("the error for a full heap names what its stage holds: %j (%#)", async (needs, program) => {
  const job = await jobOf(program);
  const stage = `stage ${job.stages.length - 1}`;
  const thrown = new RuntimeError("task-failed", `${stage}: ${general}`, { cause: "heap" });
  const { message, cause } = explainFailure(ofMemory(thrown, job.stages.length - 1), job) as Error;
  const advice = needs.map((need): unknown => expect.stringContaining(need));
  expect(message.split(". ")).toEqual([`[task-failed] ${stage}: raise heapBytesMax`, ...advice]);
  expect(cause).toBe("heap");
});

test("the error for a full worker names its option", async () => {
  const { tutti, run } = openWatchedContext();
  run.mockRejectedValueOnce(ofMemory(new RuntimeError("out-of-memory", `stage 0: ${general}`), 0));
  await expect(tutti.wholeTextFiles(import.meta.filename).count()).rejects.toThrow(/--memory.*Each file must fit/);
});

test("other errors stay as they are", async () => {
  const job = await jobOf((rdd) => rdd.count());
  const alike = withDetails(new RuntimeError("task-failed", `stage 0: ${general}`), { kind: "failed-stage", stage: 0 });
  for (const error of [new Error(general), alike, ofMemory(new RuntimeError("task-failed", general), 1)])
    expect(explainFailure(error, job)).toBe(error);
});

test("a failed job runs once, and only one with side effects may have been applied", async () => {
  const { tutti, jobs } = openWatchedContext();
  const failing = tutti.range(1).map((): unknown => JSON.parse("{"));
  await expect(failing.foreach(() => {})).rejects.toMatchObject({ maybeApplied: true });
  await expect(failing.count()).rejects.not.toMatchObject({ maybeApplied: true });
  expect(jobs()).toHaveLength(2);
});
