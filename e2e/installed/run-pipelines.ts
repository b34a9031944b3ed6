// Prints the results of generated RDD pipelines as JSON, for check-copies.ts: run-pipelines.ts DATASET_ENTRY COUNT
import type * as Dataset from "../../packages/dataset/src/index.ts";
import { createPrng } from "../../packages/stdx/src/prng.ts";

export interface PipelineResult {
  readonly name: string;
  readonly onlyReads: boolean;
  /** True if the job has a shuffle, persisted rows or `reduce`. */
  readonly hasCopiedResult: boolean;
  /** Two results of the action, and then the rows of the program. */
  readonly values: unknown;
  readonly ownCount: number;
  readonly rowCount: number;
}

interface Task {
  id: number;
  name: string;
  status: { readonly label: string };
  tags: string[];
}
type Tasks = Dataset.Rdd<Task>;
type Steps = Readonly<Record<string, (rdd: Tasks, all: readonly Task[]) => Tasks>>;

const Status = { open: { label: "open" }, done: { label: "done" } };
const hasName = (task: Task): boolean => task.name.trim().split(" ").length > 0;
const tools = {
  key: (task: Task): string => JSON.stringify([...task.tags].sort()),
  normalize: (task: Task): Task => (task.tags.push("seen"), task),
};
const doubled = (task: Task): Task => Object.assign(task, { id: task.id * 2 });

const comparing: Steps = {
  isOpen: (rdd) => rdd.filter((task) => task.status === Status.open),
  isNotFirst: (rdd, all) => rdd.filter((task) => all.findIndex((one) => one === task) !== 0),
  isChosen(rdd, all) {
    const chosen = new Set(all.slice(1));
    return rdd.filter((task) => hasName(task) && chosen.has(task));
  },
};
const reading: Steps = {
  helper: (rdd) => rdd.filter(hasName),
  method: (rdd) => rdd.filter((task) => tools.key(task) !== String(task.id)),
  flatMap: (rdd) => rdd.flatMap((task) => task.tags.slice(0, 1).map(() => task)),
  mapPartitions: (rdd) => rdd.mapPartitions((tasks) => [...tasks].reverse()),
  mapValues: (rdd) =>
    rdd
      .keyBy(tools.key)
      .mapValues((task) => task)
      .values(),
  zipWithIndex: (rdd) => rdd.zipWithIndex().keys(),
  coalesce: (rdd) => rdd.coalesce(1),
  union: (rdd) => rdd.union(rdd),
};
const storing: Steps = {
  persist: (rdd) => rdd.persist(),
  repartition: (rdd) => rdd.repartition(2),
  sortBy: (rdd) => rdd.sortBy((task) => task.name.trim()),
  groupBy: (rdd) => rdd.groupBy((task) => task.id % 2).flatMap(([, tasks]) => tasks),
  reduceByKey: (rdd) =>
    rdd
      .keyBy((task) => task.id % 4)
      .reduceByKey((left) => left)
      .values(),
  join: (rdd) =>
    rdd
      .keyBy((task) => task.name)
      .join(rdd.keyBy((task) => task.name))
      .map(([, [left]]) => left),
};
const changing: Steps = {
  assign: (rdd) => rdd.map((task) => ((task.name += "!"), task)),
  changingHelper: (rdd) => rdd.map((task) => doubled(task)),
  changingMethod: (rdd) => rdd.map((task) => tools.normalize(task)),
  changingCallback: (rdd) => rdd.mapPartitions((tasks) => [...tasks].map(doubled)),
  sort: (rdd) => rdd.filter((task) => task.tags.sort().length > 0),
};
const actions: Readonly<Record<string, (rdd: Tasks) => Promise<Task[]>>> = {
  collect: (rdd) => rdd.collect(),
  take: (rdd) => rdd.take(3),
  top: (rdd) => rdd.top(2, (task) => task.id),
  takeSample: (rdd) => rdd.takeSample(2, 1),
  reduce: async (rdd) =>
    (await rdd.isEmpty()) ? [] : [await rdd.reduce((left, right) => (left.id > right.id ? left : right))],
};

const { createContext } = (await import(process.argv[2]!)) as typeof Dataset;
const results: PipelineResult[] = [];
for (let seed = 0; seed < Number(process.argv[3]); seed += 1) {
  const prng = createPrng(seed);
  const pick = <T>(all: Readonly<Record<string, T>>): [string, T] =>
    Object.entries(all)[Math.floor(prng.nextUnit() * Object.keys(all).length)]!;
  const all = [3, 1, 4, 2, 5, 6].map((id): Task => ({
    id,
    name: ` t${id}`,
    status: id % 3 ? Status.open : Status.done,
    tags: ["b", "a"],
  }));
  const steps = Array.from({ length: 1 + (seed % 5) }, () =>
    pick({ ...reading, ...storing, ...(seed % 2 ? changing : comparing) }),
  );
  const [actionName, action] = pick(actions);
  const tutti = createContext();
  const rdd = steps.reduce((input, [, step]) => step(input, all), tutti.parallelize(all, { partitionCount: 2 }));
  const first = await action(rdd);
  const second = await action(rdd);
  results.push({
    name: [...steps.map(([name]) => name), actionName].join("."),
    onlyReads: steps.every(([name]) => !(name in changing)),
    hasCopiedResult: actionName === "reduce" || steps.some(([name]) => name in storing),
    values: [first, second, all],
    ownCount: first.filter((task) => all.includes(task)).length,
    rowCount: first.length,
  });
  await tutti.close();
}
console.log(JSON.stringify(results));
