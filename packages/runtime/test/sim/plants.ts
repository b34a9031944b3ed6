import { readFileSync } from "node:fs";
import { loadOtherTexts, replaceOnce } from "@tutti/testkit";

/** A planted mistake: changed text in a source file, or a log without fencing. */
export type Plant = SourcePlant | { readonly kind: "unfenced"; readonly name: string; readonly foundBy: number };

interface SourcePlant {
  readonly kind: "source";
  readonly name: string;
  /** The first seed that found the mistake when it was last searched. */
  readonly foundBy: number;
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

const planted = (foundBy: number, name: string, file: string, [from, to]: readonly [string, string]): SourcePlant => {
  return { kind: "source", name, foundBy, file, from, to };
};
const lane = "cluster/master/worker-lane.ts";
const term = "cluster/master/master-term.ts";
const pool = "cluster/master/worker-pool.ts";
const exclusions = "cluster/master/worker-exclusions.ts";
const handle = "cluster/master/worker-handle.ts";
const connection = "cluster/master/driver-connections.ts";
const scheduler = "core/scheduler.ts";
const kept = "cluster/master/kept-outputs.ts";
const detached = "cluster/master/detached-jobs.ts";

/** Planted mistakes. The simulator found at least the last eight of them in real code. */
export const plants: readonly Plant[] = [
  { kind: "unfenced", name: "a deposed master writes on", foundBy: 54 },
  planted(1, "readers of a replaced output keep their results", scheduler, ["this.#rollBack(task);", "void task;"]),
  planted(171, "readers of an equal output run again", scheduler, ["digest !== earlier.digest", "digest !== null"]),
  planted(1, "a new master adopts attempts that have read other input", lane, [
    "inputSuffixOf(id) === suffix",
    "id !== suffix",
  ]),
  planted(1, "used before it is logged", lane, ["await beforeDone?.(answer.id);", "void beforeDone?.(answer.id);"]),
  planted(7, "two masters name attempts alike", "cluster/master/run-logged-job.ts", [
    "`${log.state.termCount}-`",
    '""',
  ]),
  planted(146, "a worker that was given up may come back", pool, ["isForeign || this.#lostNames.has(id)", "isForeign"]),
  planted(3, "a slot of an inherited task is never free", handle, [
    "worker.busySlotCount -= 1;\n      if (answer.kind",
    "if (answer.kind",
  ]),
  planted(7, "lost outputs are not made again", scheduler, ['state.partitions[output.partition] = "lost";', ""]),
  planted(1, "a standby takes up nothing", lane, [
    "if (chosen === undefined || asked === undefined)",
    "if (Number(task.attempt) >= 0 || chosen === undefined || asked === undefined)",
  ]),
  planted(10, "ended before the driver has it", term, ['if (outcome() === "succeeded") void', "if (false) void"]),
  planted(8, "a message lost with its link is waited for", handle, [
    'answer.reject(new RuntimeError("worker-lost", `the link',
    'void (new RuntimeError("worker-lost", `the link',
  ]),
  planted(28, "a lost worker's tasks are waited for", handle, [
    "for (const answer of asked.values()) answer.reject(reason);",
    "",
  ]),
  planted(1, "the end of a job is not in the state", "core/master-state.ts", [
    "job.end = end;\n          job.done.clear();",
    "job.done.clear();",
  ]),
  planted(1, "outputs of ended jobs stay", lane, ["pool.dropStages(stages", "void (stages"]),
  planted(608, "blocks that cannot be fetched are asked for again", lane, [
    "(names.has(nameOf(block)) || down.has(block.worker))",
    "names.size + down.size < 0",
  ]),
  planted(1, "the end before the results", connection, [
    "const to = channel;\n",
    'const to = channel;\n      to?.send({ kind: "jobEnded", request, end });\n',
  ]),
  planted(1, "the driver does not say that it has the end", "cluster/driver/driver-jobs.ts", [
    'send({ kind: "received", request });',
    "",
  ]),
  planted(73, "jobs that nobody asks for stay open", term, [
    "this.#endUnwanted(told.driver, { openRequests: new Set(told.openRequests), givenUp: undefined });",
    "",
  ]),
  planted(8, "a link that was left takes the lease along", term, [
    "if (connection.detach(channel)) this",
    "connection.detach(channel);\n        this",
  ]),
  planted(455, "names of attempts are used twice", term, ["&& !this.#taken.has(one.job)", ""]),
  planted(8, "a late registration counts", pool, ["registration.linkNumber < known.linkNumber", "false"]),
  planted(149, "a late greeting of a driver counts", connection, ["if (linkNumber < newestLink) return false;", ""]),
  planted(13, "the end of a term reaches the workers", term, ["() => void this.close(), {", "() => undefined, {"]),
  planted(435, "what was kept is kept although parts are lost", "jobs/job-kept.ts", [
    "if (next.version === undefined && !isComplete(next)) return false;",
    "if (!isComplete(next)) return kept.set(key, { ...next, outputs: remainingOf(next) }).has(key);",
  ]),
  planted(199, "what a failed job would have kept stays", lane, [
    "!keptStages.has(stage.id)",
    "stage.keepAs === undefined",
  ]),
  planted(14, "a cache that loses a worker runs again whole", "jobs/kept.ts", [
    "if (kept.version === undefined) {",
    "if (kept.version !== null) {",
  ]),
  planted(2, "what was kept and is released stays", kept, ["pool.dropStages(stageKeysOf(tasks));", ""]),
  planted(691, "what a job keeps is looked for while it runs again", kept, [
    "&& !tasks.some((id) => running.has(jobOf(id)))",
    "&& running.size > 0",
  ]),
  planted(3, "a job that outlives its driver ends with it", term, [
    "filter(({ body }) => body === undefined)",
    "slice()",
  ]),
  planted(3, "a job without a driver is nobody's after a takeover", detached, [
    "if (logged.end === undefined && logged.body !== undefined &&",
    "if (logged.job === undefined && logged.body !== undefined &&",
  ]),
  planted(337, "a result is named before it is kept", detached, [
    "await this.#parts.blobs.put(",
    'if (what.startsWith("the result")) void this.#parts.blobs.put(name.name, sealed); else await this.#parts.blobs.put(',
  ]),
  planted(663, "a job is named before it is kept", detached, [
    "await this.#parts.blobs.put(",
    'if (what.startsWith("the job")) void this.#parts.blobs.put(name.name, sealed); else await this.#parts.blobs.put(',
  ]),
  planted(5, "a job that is handed over twice is two", detached, ["this.#starting.get(request);", "undefined;"]),
  planted(208, "what a dead master left stays", detached, ["void this.#sweep();", ""]),
  planted(5, "jobs that have ended stay whole", detached, ["await blobs.remove(body.name)", "await Promise.resolve()"]),
  planted(2, "both attempts at a task count", scheduler, ["return one.isGivenUp ? undefined : one;", "return one;"]),
  planted(171, "a second attempt begins although what it reads is gone", scheduler, [
    "this.#states.filter((one) => isReady(one, this.#states))",
    "this.#states",
  ]),
  planted(1, "a task is overtaken whose output is on its way", scheduler, ["one.isEnding = true;", ""]),
  planted(3, "a worker where tasks break gets more of them", exclusions, [
    "if (own === 0) return false;",
    "if (own >= 0) return false;",
  ]),
  planted(339, "an attempt that failed stands before one that is done", handle, [
    ".filter((id) => inheritedDone.has(id) || inheritedRunning.has(id))",
    ".filter((id) => id !== undefined)",
  ]),
  planted(585, "tasks begin although their job is over", lane, [
    "this.#isOver = true;\n    const { beforeFree }",
    "this.#stoppers.clear();\n    const { beforeFree }",
  ]),
  planted(1, "each share of a slice reads all of it", "jobs/run-job.ts", [
    ".slice(divided.cuts[share], divided.cuts[share + 1])",
    ".slice()",
  ]),
  planted(3, "exclusions end with the term", term, ["exclusions: exclusionsIn(log.state, clock),", "exclusions: [],"]),
  planted(49, "the last worker is excluded too", exclusions, ["return isOther;", "return true;"]),
  planted(2238, "a master that leads no more says what is not there", detached, [
    "return await log.confirm().then(",
    "return await Promise.resolve().then(",
  ]),
];

export function plantByName(name: string): Plant {
  const found = plants.find((plant) => plant.name === name);
  if (found === undefined) throw new RangeError(`${name} is none of ${plants.map((plant) => plant.name).join(", ")}`);
  return found;
}

const sources = new URL("../../src/", import.meta.url);

/** Returns the file with the mistake in it. Throws with its name if the text that it replaces is not in the code. */
export function textWith({ name, file, from, to }: SourcePlant): string {
  const source = readFileSync(new URL(file, sources), "utf8");
  return replaceOnce(source, from, to, `the planted mistake "${name}" in ${file}`);
}

/** Loads the file with the mistake from now on. */
export function plantIn(plant: SourcePlant): void {
  const planted = new URL(plant.file, sources).href;
  loadOtherTexts((url) => (url === planted ? textWith(plant) : undefined));
}
