import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { createPrng, type Prng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test, vi } from "vitest";
import { createExecutor, reportProgress, type CallOptions, type Executor, type RuntimeError } from "../../src/index.ts";
import { captureClosures, reviveClosures } from "../../src/internal.ts";

/** A generated call. `held`: it is given up while it waits behind a call that blocks the thread. */
interface Step {
  readonly id: number;
  readonly form: (typeof forms)[number];
  readonly argument: (typeof argumentKinds)[number];
  readonly end: "returns" | "throws" | "exits" | "deep result";
  readonly held: "aborted" | "timed out" | undefined;
  readonly reportCount: number;
  readonly lineCount: number;
}

const forms = ["named", "inline", "variable", "built-in variable"] as const;
const argumentKinds = ["number", "number", "record", "cycle", "getter", "map", "large", "class", "deep"] as const;

function stepsOf(random: Prng): readonly Step[] {
  const isPlain = random.nextUnit() < 0.5;
  const pick = <T>(all: readonly T[]): T => all[random.nextBelow(all.length)]!;
  const rarely = <T>(share: number, value: T): T | undefined => (random.nextUnit() < share ? value : undefined);
  return Array.from({ length: 40 }, (_, id) => ({
    id,
    form: pick(forms),
    argument: pick(isPlain ? argumentKinds.slice(0, 5) : argumentKinds),
    end:
      rarely(0.02, "exits" as const) ??
      rarely(0.03, "deep result" as const) ??
      rarely(0.1, "throws" as const) ??
      "returns",
    held: id < 25 ? undefined : (rarely(0.3, "aborted" as const) ?? rarely(0.07, "timed out" as const)),
    reportCount: pick([0, 0, 1, 3]),
    lineCount: pick([0, 0, 0, 2]),
  }));
}

/** The shared words count the runs of each call. These two follow them. */
const enteredWord = 40;
const openWord = 41;

function sharedWords(): Int32Array {
  return getEnvironmentData("shortcuts") as Int32Array;
}

function listOf(length: number): unknown {
  let list: unknown = null;
  for (let count = 0; count < length; count += 1) list = { next: list };
  return list;
}

function act({ id, end, reportCount, lineCount }: Step, value: unknown): unknown {
  Atomics.add(sharedWords(), id, 1);
  for (let count = 0; count < reportCount; count += 1) reportProgress(count);
  for (let count = 0; count < lineCount; count += 1) process.stdout.write(`${id} line ${count}`);
  if (end === "throws") throw new RangeError(`call ${id}`);
  if (end === "exits") process.exit(1);
  return end === "deep result" ? listOf(4_000) : value;
}

function block(): void {
  Atomics.store(sharedWords(), enteredWord, 1);
  Atomics.wait(sharedWords(), openWord, 0);
}

/** The values of a program, which it changes after each call. */
function createProgram() {
  let round = Math.floor;
  const state = { count: 0 };
  const cycle: Record<string, unknown> = { state };
  cycle["self"] = cycle;
  const values = {
    number: () => state.count,
    record: () => ({ state, again: [state] }),
    cycle: () => cycle,
    getter: () => Object.defineProperty({ tags: [] }, "count", { get: () => state.count, enumerable: true }),
    map: () => new Map([[1n, state]]),
    large: () => Array.from({ length: 300 }, (_, index) => ({ index })),
    class: () => new URL("file:///"),
    deep: () => listOf(50_000),
  };
  const rounded = (): number => round(1.5);
  const functionOf = ({ form }: Step): typeof act => {
    if (form === "inline") return (step, value) => [step.id, value];
    if (form === "variable") return (step, value) => [act(step, value), state.count];
    return form === "named" ? act : rounded;
  };
  const change = (): void => {
    state.count += 1;
    round = state.count % 3 === 0 ? Math.floor : Math.ceil;
  };
  return { functionOf, argumentOf: (step: Step) => values[step.argument](), change };
}

type Program = ReturnType<typeof createProgram>;

/** One way to run calls. It writes all that the caller can observe of a call into the call's log. */
class Trial {
  readonly logs: unknown[][];
  readonly words = new Int32Array(new SharedArrayBuffer(4 * (openWord + 1)));
  readonly executor: Executor;
  readonly #request = new AsyncLocalStorage<unknown[]>();

  constructor(steps: readonly Step[]) {
    this.logs = steps.map(() => []);
    setEnvironmentData("shortcuts", this.words);
    this.executor = createExecutor({ threads: 1 });
    for (const name of ["callFinished", "callFailed"] as const)
      this.executor.events.on(name, () => this.#request.getStore()?.push(name));
    vi.spyOn(process.stdout, "write").mockImplementation((line) => {
      this.logs[Number.parseInt(String(line), 10)]?.push(String(line));
      return true;
    });
  }

  async observe(step: Step, stop: AbortSignal, submit: (options: CallOptions) => Promise<unknown>): Promise<void> {
    const log = this.logs[step.id]!;
    const options: CallOptions = {
      attemptsMax: 1,
      onTaskProgress: (value) => this.#request.getStore()?.push({ progress: value }),
      signal: step.held === "aborted" ? stop : undefined,
      timeoutMs: step.held === "timed out" ? 250 : undefined,
    };
    const outcome = await this.#request
      .run(log, () => submit(options))
      .catch(({ code, cause }: RuntimeError) => ({
        code,
        cause: code === "task-failed" ? (cause as Error).name : undefined,
        place: /^RangeError: call .*\n.*(shortcuts.*:\d+)/.exec(String((cause as Error | undefined)?.stack))?.[1],
      }));
    log.push({ outcome });
  }

  /** Blocks the thread, and releases it only after the calls of `submitHeld` have been given up. */
  async hold(submitHeld: (stop: AbortSignal) => readonly Promise<void>[], stall: () => void): Promise<void> {
    const stop = new AbortController();
    this.words.fill(0, enteredWord);
    const blocked = this.executor.submit(block);
    const held = Promise.all(submitHeld(stop.signal));
    await new Promise((resolve) => process.nextTick(resolve));
    stall();
    while (Atomics.load(this.words, enteredWord) === 0) await setImmediate();
    stop.abort();
    await held;
    Atomics.store(this.words, openWord, 1);
    Atomics.notify(this.words, openWord);
    await blocked;
  }

  async end(): Promise<unknown> {
    await this.executor.submit(() => undefined);
    await this.executor.close();
    // A bad argument is found at the call or when it is sent, and only the second has an event.
    const isAtCall = (log: readonly unknown[], id: number): boolean => this.words[id] === 0 && log[0] === "callFailed";
    return this.logs.map((log, id) => ({ log: log.slice(isAtCall(log, id) ? 1 : 0), runCount: this.words[id] }));
  }
}

const never = new AbortController().signal;

/** Runs one call at a time. It captures each function anew, and copies the arguments by `structuredClone`. */
async function runPlainly(steps: readonly Step[], program: Program): Promise<unknown> {
  const trial = new Trial(steps);
  const revive = async (bytes: Uint8Array, step: Step, value: unknown): Promise<unknown> =>
    ((await reviveClosures(bytes))[0] as typeof act)(step, value);
  for (const step of steps) {
    const { bytes } = captureClosures([program.functionOf(step)]);
    const given = program.argumentOf(step);
    const value = step.argument === "deep" || step.argument === "class" ? given : structuredClone(given);
    const call = (stop: AbortSignal): Promise<void> =>
      trial.observe(step, stop, (options) => trial.executor.withOptions(options).submit(revive, bytes, step, value));
    if (step.held === undefined) await call(never);
    else
      await trial.hold(
        (stop) => [call(stop)],
        () => undefined,
      );
    program.change();
  }
  return await trial.end();
}

/** Submits all calls in one turn, after so many short ones that they go in batches, and then stalls. */
async function runFast(steps: readonly Step[], program: Program, stallMs: number): Promise<unknown> {
  const trial = new Trial(steps);
  const { executor } = trial;
  // The thread loads the functions now, so that it does not take long for them in the batch.
  const idle: Step = { ...steps[0]!, id: openWord, end: "returns", reportCount: 0, lineCount: 0 };
  for (const form of forms) await executor.submit(program.functionOf({ ...idle, form }), idle, 0);
  await executor.map(new Array<number>(3_000).fill(0), (zero) => zero);
  const call = (step: Step, stop: AbortSignal): Promise<void> => {
    const observed = trial.observe(step, stop, (options) => {
      const submitter = executor.withOptions(options);
      const given = program.argumentOf(step);
      if (step.form === "inline") return submitter.submit((one, value) => [one.id, value], step, given);
      return submitter.submit(program.functionOf(step), step, given);
    });
    program.change();
    return observed;
  };
  const free = steps.slice(0, 25).map((step) => call(step, never));
  // The time limits of the held calls must not run while a thread restarts.
  if (steps.some(({ end }) => end === "exits")) await Promise.all(free);
  const submitRest = (stop: AbortSignal): readonly Promise<void>[] =>
    steps.slice(25).flatMap((step) => {
      const observed = call(step, stop);
      if (step.held !== undefined) return observed;
      free.push(observed);
      return [];
    });
  await trial.hold(submitRest, () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs));
  await Promise.all(free);
  return await trial.end();
}

test.each(scaledSeeds(2))("calls in batches and from caches behave as plain ones do, with seed %i", async (seed) => {
  const random = createPrng(seed);
  const steps = stepsOf(random);
  const stallMs = random.nextUnit() < 0.75 ? 80 : 0;
  const expected = await runPlainly(steps, createProgram());
  expect(await runFast(steps, createProgram(), stallMs)).toEqual(expected);
});
