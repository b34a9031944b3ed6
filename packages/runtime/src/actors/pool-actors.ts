import { kinds, type OptionNames, showValue, warnLate, whenUnreachable } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { ObservedWork, workName } from "../calls/observed-work.ts";
import type { EventEmitter } from "eventemitter3";
import type { JobEvents } from "../core/job-events.ts";
import { callsMax } from "../calls/call-loop.ts";
import type { Limits } from "../calls/follow-signals.ts";
import type { AnyFunction } from "../core/job.ts";
import { invalidArgument, RuntimeError } from "../runtime-error.ts";
import type { ActorLane } from "./actor-lane.ts";
import type { MethodList } from "./actor-messages.ts";
import type { Actor, ActorCallOptions, PoolCallOptions } from "./actor.ts";
import { ActorCalls } from "./remote/actor-calls.ts";
import { HostGroup } from "./remote/host-group.ts";
import { RemoteActor } from "./remote/remote-actor.ts";
import { readResult } from "./remote/stream-reader.ts";
import { RemoteStream } from "./remote/remote-stream.ts";

const drainMsDefault = 30_000;

/** A program that closes its pool without `drainMs` expects a quick end, but its actors may still have to save. */
const poolDrainMsDefault = 5_000;

const limitNames: OptionNames<ActorCallOptions> = { signal: kinds.signal, timeoutMs: kinds.duration };

/**
 * The actors and streams of a pool. Each of the two has threads of its own: a late call, task or stream may cost its
 * thread, and a stream keeps its thread for as long as its reader takes.
 */
export class PoolActors {
  readonly #shared: ActorCalls;
  readonly #actors: HostGroup;
  readonly #streams: HostGroup;
  readonly #emitter: EventEmitter<JobEvents>;

  constructor(lane: ActorLane, queuedMax: number | undefined, emitter: EventEmitter<JobEvents>) {
    this.#emitter = emitter;
    this.#shared = new ActorCalls(lane, Math.min(queuedMax ?? callsMax, callsMax));
    this.#actors = new HostGroup(lane);
    this.#streams = new HostGroup(lane);
  }

  stats(): ActorCalls["counts"] & { readonly actorCount: number; readonly threadCount: number } {
    const threadCount = this.#shared.lane.hasThreads ? this.#actors.hostCount + this.#streams.hostCount : 0;
    return { ...this.#shared.counts, actorCount: this.#actors.residentCount, threadCount };
  }

  async spawn(Class: AnyFunction, args: readonly unknown[], options: PoolCallOptions): Promise<Actor<object>> {
    checkStart("spawn", Class, options);
    const shared = this.#shared;
    const code = shared.lane.prepare(Class);
    const emitter = this.#emitter;
    const isObserved = emitter.listenerCount("workStarted") > 0;
    const work = isObserved ? new ObservedWork(emitter, "actor", workName("spawn", Class)) : undefined;
    try {
      const { concurrency = 1 } = options;
      const actor = new RemoteActor({ shared, group: this.#actors, name: Class.name || "Actor", concurrency });
      const list = await actor.start(code, args, options);
      if (work !== undefined) endAtStop(work, actor);
      return handleOf(actor, { list, emitter, work, closeUnreachable: closerOf(actor, shared.lane) });
    } catch (error) {
      work?.end({ error });
      throw error;
    } finally {
      code.forget();
    }
  }

  stream(fn: AnyFunction, args: readonly unknown[], options: PoolCallOptions): AsyncIterable<unknown> {
    checkStart("stream", fn, options);
    const shared = this.#shared;
    shared.checkRoom(this.#streams.residentCount - shared.lane.hostsMax, "streams are open beyond one for each thread");
    const stream = new RemoteStream(shared, this.#streams, shared.lane.prepare(fn), fn.name || "the generator");
    const values = stream.start(args, options);
    if (this.#emitter.listenerCount("workStarted") === 0) return values;
    return new ObservedWork(this.#emitter, "generator", workName("stream", fn)).endWithValues(values);
  }

  async close(drainMs: number | undefined): Promise<void> {
    const error = new RuntimeError("executor-closed", "the pool was closed");
    const failures = await Promise.all([
      ...this.#actors.residents().map((actor) => actor.close(drainMs ?? poolDrainMsDefault, error)),
      ...this.#streams.residents().map((stream) => stream.close(drainMs ?? 0, error)),
    ]);
    for (const failure of failures) warnOfFailure(failure, this.#shared.lane);
    await Promise.all([this.#actors.close(), this.#streams.close()]);
  }
}

function checkStart(operation: "spawn" | "stream", fn: unknown, options: PoolCallOptions): void {
  if (typeof fn !== "function") {
    const kind = operation === "spawn" ? "class" : "function";
    throw invalidArgument(`${operation}: the first argument must be a ${kind}, got ${showValue(fn)}`);
  }
  const { runTimeoutMs, retriesMax, onTaskProgress } = options;
  const given = Object.entries({ runTimeoutMs, retriesMax: retriesMax || undefined, onTaskProgress });
  const name = given.find(([, value]) => value !== undefined)?.[0];
  if (name !== undefined) throw invalidArgument(`${operation} does not take the option ${name}; remove it`);
}

function warnOfFailure(failure: RuntimeError | undefined, { logger }: ActorLane): void {
  if (failure !== undefined) warnLate("TUTTI_OPERATION", failure.message, logger);
}

function closedError({ name }: RemoteActor): RuntimeError {
  return new RuntimeError("actor-closed", `the actor ${name} is closed`);
}

/** Returns the function that closes an unreachable actor. Its scope has no handle. */
function closerOf(actor: RemoteActor | undefined, lane: ActorLane): () => void {
  // The stack of a closed actor's error reaches the handle, which would then stay registered for ever.
  void actor?.stopped.then(() => (actor = undefined));
  return () => {
    if (actor?.isOpen === true)
      void actor.close(drainMsDefault, closedError(actor)).then((one) => warnOfFailure(one, lane));
  };
}

function endAtStop(work: ObservedWork, { stopped }: RemoteActor): void {
  void stopped.then((error) => work.end(error && { error }));
}

interface HandleParts {
  readonly list: MethodList;
  readonly emitter: EventEmitter<JobEvents>;
  /** undefined: nobody has listened to the start of the actor. */
  readonly work: ObservedWork | undefined;
  readonly closeUnreachable: () => void;
}

function handleOf(actor: RemoteActor, { list, emitter, work, closeUnreachable }: HandleParts): Actor<object> {
  // Each method reaches this object, and so does the actor through them.
  const handle = {};
  const call = (name: string, args: readonly unknown[], limits: Limits): Promise<unknown> => {
    const result = actor.call(handle, name, args, limits);
    if (emitter.listenerCount("workStarted") === 0) return result;
    const observed = new ObservedWork(emitter, "call", `${actor.name}.${name}`).endWith(result, work);
    return Object.assign(observed, { [Symbol.asyncIterator]: readResult });
  };
  const iterate = (name: string, args: readonly unknown[], limits: Limits): AsyncIterable<unknown> => {
    const values = actor.iterate(handle, name, args, limits);
    if (emitter.listenerCount("workStarted") === 0) return values;
    return new ObservedWork(emitter, "generator", `${actor.name}.${name}`).endWithValues(values);
  };
  const methodsWith = (limits: Limits): object =>
    Object.fromEntries(
      list.map(([name, isGenerator]) => [
        name,
        (...args: unknown[]) => (isGenerator ? iterate : call)(name, args, limits),
      ]),
    );
  const close: Actor<object>["close"] = async (options) => {
    checkOptions("actor.close", options, { drainMs: kinds.duration }, { bare: "drainMs" });
    const failure = await actor.close(options?.drainMs ?? drainMsDefault, closedError(actor));
    if (failure !== undefined) throw failure;
  };
  whenUnreachable(handle, closeUnreachable);
  return {
    methods: methodsWith({}),
    withOptions(options) {
      checkOptions("actor.withOptions", options, limitNames);
      return methodsWith({ ...options });
    },
    stopped: actor.stopped,
    close,
    [Symbol.asyncDispose]: () => close(),
  };
}
