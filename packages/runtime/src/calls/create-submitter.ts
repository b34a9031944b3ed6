import { AsyncResource } from "node:async_hooks";
import { types } from "node:util";
import { kinds, type OptionNames, type OptionRules, showValue } from "@tutti/stdx";
import { checkMethods, checkOptions } from "../call-checks.ts";
import type { AnyFunction } from "../core/job.ts";
import { RuntimeError } from "../runtime-error.ts";
import { copyBeforeAwait } from "./call-arguments.ts";
import type { CallLane } from "./call-lane.ts";
import type { CallLoop, StartedCall } from "./call-loop.ts";
import { isThenable } from "./call-notes.ts";
import { followSignals } from "./follow-signals.ts";
import { SlicedCollection, sliceItemsMax } from "./item-slices.ts";
import { eachOutcome, mapItems, type Items, type OpenMap } from "./map-items.ts";
import { ObservedWork, workName } from "./observed-work.ts";
import type { CallOptions, ItemOutcome, MapOptions, Submitter } from "./submitter.ts";

export const callNames: OptionNames<CallOptions> = {
  signal: kinds.signal,
  timeoutMs: kinds.duration,
  runTimeoutMs: kinds.duration,
  retriesMax: kinds.count(),
  attemptsMax: kinds.count(1),
  priority: kinds.count(0, 999),
  onTaskProgress: kinds.callback,
};
const mapNames: OptionNames<MapOptions> = { ...callNames, concurrency: kinds.count(1), onProgress: kinds.callback };
export const callRules: OptionRules<CallOptions> = {
  foreign: { transferList: { remedy: "wrap the argument in move() or transfer()" } },
};
const mapRules: OptionRules<MapOptions> = {
  ...callRules,
  bare: (value) => (typeof value === "function" ? "onProgress" : "concurrency"),
};

/** Makes `submit` and the maps of a call loop. */
export function createSubmitter<Code>(
  lane: CallLane<Code>,
  loop: CallLoop<Code>,
  options: CallOptions = {},
): Submitter {
  checkValues(options);
  const accept = (fn: AnyFunction, caller?: AnyFunction, itemCount?: number): Code => {
    loop.work.checkOpen();
    if (caller !== undefined) loop.admission.check();
    const code = lane.prepare(fn, caller, itemCount);
    loop.work.enter();
    return code;
  };
  const release = (code: Code): void => {
    lane.forget(code);
    loop.work.leave();
  };
  const releaseSingle = (code: Code): void => {
    loop.admission.leave();
    release(code);
  };
  const start = (code: Code, args: readonly unknown[]): StartedCall =>
    loop.start({ code, taken: loop.arguments.take(args), onEnd: releaseSingle }, options);
  const abandon = (code: Code | undefined, thrown: unknown): Promise<never> => {
    if (code !== undefined) releaseSingle(code);
    return Promise.reject(thrown);
  };
  const startLater = async (code: Code, args: readonly unknown[]): Promise<unknown> => {
    let started: StartedCall;
    try {
      started = start(code, await unlessAborted(Promise.all(copyBeforeAwait(args, lane)), options));
    } catch (thrown) {
      return await abandon(code, thrown);
    }
    return await endOf(started, options);
  };
  const observe = (kind: "call" | "map", method: string, fn: unknown): ObservedWork | undefined =>
    loop.emitter.listenerCount("workStarted") === 0
      ? undefined
      : new ObservedWork(loop.emitter, kind, workName(method, fn), method === "mapEach");
  const runMap = async (items: Items, fn: AnyFunction, mapOptions: MapOptions): Promise<unknown> => {
    const map = openMap(items, fn, mapOptions, true);
    try {
      return await mapItems(map);
    } finally {
      map[Symbol.dispose]();
    }
  };
  // It is not `async`, because the collector would have to move the frame of each waiting call.
  const submit: Submitter["submit"] = (fn, ...args) => {
    let code: Code | undefined;
    let result: Promise<unknown>;
    try {
      checkFunction("submit", fn);
      code = accept(fn as AnyFunction, submit as AnyFunction);
      loop.admission.enter();
      result = args.some(isThenable) ? startLater(code, args) : endOf(start(code, args), options);
    } catch (thrown) {
      result = abandon(code, thrown);
    }
    return (observe("call", "submit", fn)?.endWith(result) ?? result) as never;
  };
  /** `copiesEarly`: a collection is an argument, so later changes must not reach the calls. */
  const openMap = (items: Items, fn: AnyFunction, mapOptions: MapOptions, copiesEarly: boolean): OpenMap => {
    const own = { ...options, ...mapOptions };
    const { concurrency, onProgress } = mapOptions;
    const overlapGroup = concurrency === undefined ? undefined : own;
    // Items that overlap or report their progress can be canceled one by one.
    const itemsMax = concurrency === undefined && own.onTaskProgress === undefined ? sliceItemsMax : 1;
    const listed = isCollection(items) ? [...items] : undefined;
    const code = accept(fn, undefined, listed?.length);
    let sliced: SlicedCollection | undefined;
    try {
      if (copiesEarly && listed !== undefined) sliced = new SlicedCollection(listed, loop.arguments, itemsMax);
    } catch (thrown) {
      release(code);
      throw thrown;
    }
    const context = new AsyncResource("TuttiCall");
    return {
      items: sliced ?? listed ?? items,
      itemCount: listed?.length,
      arguments: loop.arguments,
      sliceItemsMax: itemsMax,
      context,
      signal: own.signal,
      timeoutMs: own.timeoutMs ?? own.runTimeoutMs,
      onProgress,
      slotCount: lane.slotCount(),
      concurrency,
      start: ({ index, items: { length: count }, taken }, end) =>
        loop.add({ code, taken, slice: { index, count }, overlapGroup, context }, own, end),
      cancel: (id, error) => loop.cancel(id, error),
      [Symbol.dispose]() {
        sliced?.[Symbol.dispose]();
        release(code);
      },
    };
  };
  return checkMethods<Submitter>(
    "executor",
    {
      submit,
      async map(items, fn, mapOptions) {
        const own = checkMap("map", fn, mapOptions);
        const work = observe("map", "map", fn);
        const results = runMap(
          items,
          fn as AnyFunction,
          work ? withCounts(own, (counts) => work.advance(counts)) : own,
        );
        return (await (work?.endWith(results) ?? results)) as never;
      },
      mapEach(items, fn, mapOptions) {
        const own = checkMap("mapEach", fn, mapOptions);
        const work = observe("map", "mapEach", fn);
        const counted = work ? withCounts(own, ({ totalCount }) => work.advance({ totalCount })) : own;
        const outcomes = eachOutcome(() => openMap(items, fn as AnyFunction, counted, false));
        return (work?.endWithValues(outcomes, failureOf) ?? outcomes) as never;
      },
      withOptions: (more) => {
        checkOptions("executor.withOptions", more, callNames, callRules);
        return createSubmitter(lane, loop, { ...options, ...more });
      },
    },
    { counts: { submit: Infinity, map: 3 } },
  );
}

function withCounts(options: MapOptions, onCounts: NonNullable<MapOptions["onProgress"]>): MapOptions {
  return { ...options, onProgress: (progress) => (onCounts(progress), options.onProgress?.(progress)) };
}

function failureOf(outcome: ItemOutcome<unknown, unknown>): { readonly error: unknown } | undefined {
  return outcome.status === "rejected" ? { error: outcome.reason } : undefined;
}

/** Waits for the promises among some arguments. The time limit of the call begins only after them. */
function unlessAborted(waiting: Promise<unknown[]>, { signal }: CallOptions): Promise<unknown[]> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown[]>();
  waiting.then(resolve, reject);
  return endOf({ result: promise, cancel: reject }, { signal }) as Promise<unknown[]>;
}

/** Resolves to the result of a call, or rejects when a signal or time limit ends it. */
function endOf(started: StartedCall, limits: CallOptions): Promise<unknown> {
  return limits.signal === undefined && limits.timeoutMs === undefined ? started.result : limitedEndOf(started, limits);
}

async function limitedEndOf({ result, cancel }: StartedCall, { signal, timeoutMs }: CallOptions): Promise<unknown> {
  let stop: (() => void) | undefined;
  try {
    stop = followSignals({ signal, timeoutMs }, cancel);
  } catch (thrown) {
    cancel(RuntimeError.from(thrown));
  }
  try {
    return await result;
  } finally {
    stop?.();
  }
}

function isCollection(items: unknown): items is Iterable<unknown> {
  return Array.isArray(items) || types.isSet(items) || types.isMap(items) || types.isTypedArray(items);
}

function checkFunction(operation: string, fn: unknown): void {
  if (typeof fn !== "function") {
    throw new RuntimeError("invalid-argument", `${operation}: fn must be a function, got ${typeof fn}`);
  }
}

function checkMap(operation: string, fn: unknown, options: MapOptions | undefined): MapOptions {
  checkFunction(operation, fn);
  checkOptions<MapOptions>(`executor.${operation}`, options, mapNames, mapRules);
  checkValues(options ?? {});
  return options ?? {};
}

function checkValues({ onTaskProgress }: MapOptions): void {
  if (onTaskProgress !== undefined && typeof onTaskProgress !== "function") {
    throw new RuntimeError("invalid-argument", `onTaskProgress must be a function, got ${showValue(onTaskProgress)}`);
  }
}
