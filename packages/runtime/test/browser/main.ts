// Tests the masters' page in a real browser. During jobs, a worker is killed, a worker without a disk is excluded, and
// a speculative attempt overtakes a slow task. The page must show the same as the event log, and explain a failed job. Needs Chromium.
// `npm run test:stress -- browser [FOLDER]` also stores screenshots.
import { strict as assert } from "node:assert";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import path from "node:path";
import type { JobGraph } from "../../src/index.ts";
import { startMembers, type MemberEvent } from "../cluster/member-processes.ts";
import { openBrowser } from "@tutti/testkit";

const [folder] = process.argv.slice(2);
const cluster = await startMembers({
  workerCount: 3,
  slotCount: 2,
  web: true,
  // Chromium takes both cores while it starts, and short sessions would expire.
  sessionTimeoutMs: 10_000,
  master: { speculation: { quantile: 0.5, minimumMs: 700 } },
});
const browser = await openBrowser();

const module = { specifier: "gated-tasks", url: new URL("../cluster/gated-tasks.ts", import.meta.url).href };
const rows = Array.from({ length: 12 }, (_, part) => Array.from({ length: 50 }, (__, index) => part * 50 + index));
const shared = { module, closures: [] };
const job: JobGraph = {
  name: "sums of numbers by parity",
  stages: [
    {
      ...shared,
      id: 0,
      name: "parallelize → cut by parity",
      exportName: "gatedSplit",
      partitionCount: 12,
      inputs: [{ kind: "rows", partitions: rows }],
      args: { directory: cluster.directory, holdMs: 300 },
    },
    {
      ...shared,
      id: 1,
      name: "slices → sum",
      exportName: "gatedSum",
      partitionCount: 2,
      inputs: [{ kind: "slice", from: { stage: 0 }, sliceCount: 2 }],
      args: { directory: cluster.directory, gate: "sum", holdMs: 400 },
    },
  ],
};

/** Only a speculative attempt can finish the last task. */
const [cut, sum] = job.stages;
const slowJob: JobGraph = {
  name: "sums, one of which hangs",
  stages: [
    { ...cut!, args: { directory: cluster.directory, gate: "never", slowPartition: 11 } },
    { ...sum!, args: cut!.args },
  ],
};

/** Each task needs a disk. */
const rowsOnDisk: JobGraph = {
  name: "rows as they are",
  stages: [
    {
      ...shared,
      module: { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href },
      id: 0,
      name: "parallelize",
      exportName: "rows",
      partitionCount: 12,
      inputs: [{ kind: "rows", partitions: rows }],
      args: undefined,
    },
  ],
};

/** A union of many inputs, self-joins and edges that skip stages. Its last stage fails. */
const inputsOfStages = [[], [], [], [], [0, 1, 2, 3], [4], [0, 5], [4, 6], [2, 7]];
const tangledJob: JobGraph = {
  name: "collect",
  label: "monthly report: collect at report.ts:42",
  stages: inputsOfStages.map((reads, id) => ({
    ...rowsOnDisk.stages[0]!,
    id,
    name: id === 4 ? `union${" → map → filter".repeat(12)}` : reads.length === 0 ? "parallelize" : "cogroup → map",
    partitionCount: 4,
    inputs:
      reads.length === 0
        ? [{ kind: "rows", partitions: rows.slice(0, 4) }]
        : reads.map((stage) => ({ kind: "all", from: { stage } })),
    ...(id === inputsOfStages.length - 1 && { exportName: "mapRows", closures: [checkPrice] }),
  })),
};

function checkPrice(): never {
  throw new RangeError("the price <b>-3</b> is negative");
}

/** Samples each edge, and returns the edges that enter a box and the drawings that are wider than their place. */
const flawsOfGraph = `(() => {
  const boxes = [...document.querySelectorAll("#graph g")].map((box) => box.querySelector("rect").getBBox());
  const isInside = ({ x, y }) => boxes.some((box) => x > box.x + 1 && x < box.x + box.width - 1 && y > box.y + 1 && y < box.y + box.height - 1);
  const crosses = (edge) => Array.from({ length: edge.getTotalLength() }, (_, at) => edge.getPointAtLength(at)).some(isInside);
  const edges = [...document.querySelectorAll("#graph [data-edge]")];
  const overlaps = (box) => { const [name, counts] = [...box.querySelectorAll("text")].map((text) => text.getBBox()); return name.x + name.width > counts.x; };
  const places = [document.documentElement, ...["graph", "timeline"].map((id) => document.getElementById(id).parentElement)];
  return {
    edgeCount: edges.length,
    crossing: edges.filter(crosses).map((edge) => edge.dataset.edge),
    overlapping: [...document.querySelectorAll("#graph g")].filter(overlaps).map((box) => box.dataset.stage),
    tooWide: places.filter((place) => place.scrollWidth > place.clientWidth).length,
  };
})()`;

async function checkExplanation(name: string): Promise<void> {
  await assert.rejects(cluster.executor.run(tangledJob), { code: "task-failed" });
  await browser.until(`document.querySelector("#jobs tbody tr").cells[2].textContent === "failed"`);
  const { jobs, workers } = await shownOf(name);
  assert.equal(jobs[0]?.[1], tangledJob.label);
  for (const cells of workers) assert.ok(cells.at(-1)?.startsWith(`${hostname()} 127.0.0.1:`), cells.join());
  const textOf = (id: string): Promise<string> => browser.evaluate(`document.getElementById("${id}").innerText`);
  assert.match(await textOf("error"), /stage 8 .*the price <b>-3<\/b> is negative/);
  assert.match(await textOf("stack"), /^RangeError: the price.*\n +at checkPrice \(.*main\.ts:\d+/);
  assert.match(
    await textOf("stages"),
    /^0\t200\t[1-9][\d.]* K?i?B\t0 B\t[1-9][\d.]* K?i?B\t0 B(\t[\d.]+ m?s){6}\t[0-3]$/m,
  );
  for (const width of [390, 800, 1280]) {
    await browser.look({ theme: "light", width, height: 900 });
    await shownOf(name);
    const edgeCount = inputsOfStages.flat().length;
    assert.deepEqual(await browser.evaluate(flawsOfGraph), { edgeCount, crossing: [], overlapping: [], tooWide: 0 });
  }
  console.log("a failed job shows its error, stack and measures, and its graph fits 390, 800 and 1280 pixels");
}

async function storeScreenshots(name: string): Promise<void> {
  if (folder === undefined) return;
  assert.ok(existsSync(folder), `${folder} is no folder`);
  const looks = { light: ["light", 1120], dark: ["dark", 1120], phone: ["light", 390] } as const;
  for (const [kind, [theme, width]] of Object.entries(looks)) {
    await browser.look({ theme, width, height: 600 });
    await browser.evaluate(`window.dispatchEvent(new Event("resize"))`);
    const height = await browser.evaluate<number>("document.documentElement.scrollHeight");
    writeFileSync(path.join(folder, `${name}-${kind}.png`), await browser.screenshot({ theme, width, height }));
  }
}

interface Shown {
  readonly workers: readonly (readonly string[])[];
  readonly jobs: readonly (readonly string[])[];
  /** Tasks of the selected job. */
  readonly tasks: readonly ShownTask[];
}

type ShownTask = readonly [task: string, outcome: string, overtakes: boolean];

const shownOf = async (name: string): Promise<Shown> => {
  await browser.evaluate(`document.querySelector('tr[data-job="${name}"]').click()`);
  return await browser.evaluate(`({
    workers: [...document.querySelectorAll("#workers tbody tr")].map((row) => [...row.cells].map((cell) => cell.textContent)),
    jobs: [...document.querySelectorAll("#jobs tbody tr")].map((row) => [...row.cells].map((cell) => cell.textContent)),
    tasks: [...document.querySelectorAll("#timeline rect")].map(
      (task) => [task.dataset.task, task.dataset.outcome, "overtakes" in task.dataset]),
  })`);
};

const stateIs = (state: string): Promise<void> =>
  browser.until(
    `[...document.querySelectorAll("#workers tbody tr")].some((row) => row.cells[1].textContent === "${state}")`,
  );

/** Its directory is removed, so every write fails. */
async function addBadWorker(): Promise<void> {
  const directory = path.join(cluster.directory, "bad");
  mkdirSync(directory);
  // It has the most free slots, so it gets tasks first.
  await cluster.startWorker({ directory, slotCount: 4 }).said(/^registered/);
  for (const name of readdirSync(directory)) rmSync(path.join(directory, name), { recursive: true });
}

function checkWorkers(shown: Shown, events: readonly MemberEvent[]): void {
  const isTold = (event: string, worker: string | undefined): boolean =>
    events.some((one) => one.event === event && one["worker"] === worker && one["stage"] === undefined);
  const finished = events.filter(({ event }) => event === "taskFinished");
  for (const [name, state, , , done] of shown.workers) {
    const expected = isTold("workerLost", name) ? "lost" : isTold("workerExcluded", name) ? "excluded" : "up";
    assert.equal(state, expected, `the state of ${name}`);
    assert.equal(Number(done), finished.filter(({ worker }) => worker === name).length, `the tasks of ${name}`);
  }
  assert.equal(shown.workers.length, events.filter(({ event }) => event === "workerJoined").length);
  const states = new Set(shown.workers.map(([, state]) => state));
  assert.deepEqual(states, new Set(["lost", "up", "excluded"]));
}

/** Checks that each attempt of the job ended as the page shows. */
function checkTasks({ tasks }: Shown, ofJob: readonly MemberEvent[]): void {
  const named = (event: string): MemberEvent[] => ofJob.filter((one) => one.event === event);
  const textOf = ({ stage, partition }: MemberEvent): string => `${String(stage)}.${String(partition)}`;
  assert.deepEqual(tasks.map(([task]) => task).toSorted(), named("taskStarted").map(textOf).toSorted());
  const withOutcome = (wanted: string): number => tasks.filter(([, outcome]) => outcome === wanted).length;
  assert.equal(withOutcome("done"), named("taskFinished").length);
  // An attempt can be stopped while it still waits for a worker. The page shows only those that have started.
  const attemptOf = (event: MemberEvent): string => `${textOf(event)}.${String(event["attempt"])}`;
  const started = new Set(named("taskStarted").map(attemptOf));
  // An attempt that fails while a speculative one runs has no event of its end. It counts as stopped.
  assert.ok(withOutcome("stopped") >= named("taskStopped").filter((one) => started.has(attemptOf(one))).length);
  assert.equal(withOutcome("running"), 0);
  const overtaking = tasks.filter(([, , overtakes]) => overtakes).length;
  assert.equal(overtaking, named("taskStarted").filter(({ overtakes }) => overtakes === true).length);
}

try {
  const address = (await cluster.masters[0]?.said(/shows the cluster at/))?.replace(/.* at /, "") ?? "";
  await browser.open(address);
  await browser.until(`document.querySelectorAll("#workers tbody tr").length === 3`);
  const result = cluster.executor.run(job);
  await browser.until(`document.querySelectorAll('#timeline rect[data-outcome="done"]').length >= 12`);
  cluster.workers[1]?.process.kill("SIGKILL");
  await stateIs("lost");
  writeFileSync(path.join(cluster.directory, "gate-sum"), "");
  await result;
  const detached = await cluster.executor.startDetached(slowJob);
  await cluster.executor.attach(detached);
  await addBadWorker();
  // On a busy machine, speculative attempts finish a job before the threads of the bad worker have started.
  const isExcluded = ({ event, stage }: MemberEvent): boolean => event === "workerExcluded" && stage === undefined;
  const runs: string[] = [];
  while (runs.length < 20 && !(await cluster.events()).some(isExcluded)) {
    await cluster.executor.run(rowsOnDisk);
    runs.unshift(`j${runs.length + 3}`);
  }
  await stateIs("excluded");
  await browser.until(`document.querySelector('tr[data-job="${runs[0]}"]')?.cells[2].textContent === "succeeded"`);

  const events = await cluster.events();
  const names = [...new Set(events.flatMap((one) => (one.event === "jobStarted" ? [String(one["job"])] : [])))];
  for (const name of names)
    checkTasks(
      await shownOf(name),
      events.filter((one) => one["job"] === name),
    );
  const shown = await shownOf("j1");
  checkWorkers(shown, events);
  assert.doesNotMatch(JSON.stringify(events), /same absolute path/, "a lost disk is not a missing input");
  assert.deepEqual(
    shown.jobs.map((cells) => cells.slice(0, 4)),
    [
      ...runs.map((name) => [name, rowsOnDisk.name, "succeeded", "12 of 12"]),
      [detached, `${slowJob.name} detached`, "succeeded", "14 of 14"],
      ["j1", job.name, "succeeded", "14 of 14"],
    ],
  );
  const count = (event: string): number => events.filter((one) => one.event === event).length;
  assert.ok(count("taskStopped") > 0, "nothing was overtaken");
  console.log(
    `${names.length} jobs, ${count("taskStarted")} attempts, ${count("taskFinished")} ends, ${count("taskStopped")} overtaken, 4 workers, one lost and one excluded: shown as logged`,
  );

  await storeScreenshots("cluster");
  await checkExplanation(`j${names.length + 1}`);
  await storeScreenshots("failed-job");
} finally {
  await browser.close();
  await cluster.close();
}
