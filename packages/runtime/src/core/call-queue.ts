import { ChurningMap } from "@tutti/stdx";
import { WaitingLine } from "./waiting-line.ts";

/** Target duration of a batch. Sending then costs little beside it. */
const batchMs = 2;

/** Calls that take less time together are not divided among workers, because waking another one takes longer. */
const undividedMs = 0.25;

/** A lost worker makes each call of its batch run alone, so larger batches cost more then. */
const batchCallsMax = 256;

/** Items cost so much less than calls that their batches must be longer to outweigh a message. */
const batchItemsMax = 1024;

/** Weight of the last batch in the running mean. */
const lastBatchShare = 0.3;

export interface CallQueueOptions {
  /** Current number of batches that may run at once. */
  readonly slotCount: () => number;
  /** Maximum number of waiting and running calls. */
  readonly callsMax: number;
  /** Reports that a slice keeps its first `count` items, and that the others have become the call `id + count`. */
  readonly onDivide?: (id: number, count: number) => void;
}

/** A call in the queue or on a worker. */
export interface QueuedCall {
  readonly id: number;
  /** Number of its items, if it is a slice of a map. They take the ids from `id`. Default: 1. */
  readonly count?: number | undefined;
  /** How often the call may start if its workers are lost. */
  readonly attemptsMax: number;
  /** How often the call may be repeated if its function fails. */
  readonly retriesMax: number;
  /**
   * Calls of one group may overlap on a worker. A batch has calls of one group only. undefined: the call runs alone.
   */
  readonly overlapGroup?: object | undefined;
  /** True if the call, or each of its items, needs a batch of its own. */
  readonly isAlone?: boolean | undefined;
  /** Lower numbers come first. Default 100. */
  readonly priority?: number | undefined;
}

/** An attempt at a call. Each of its `count` items has a position in the batch. */
export interface BatchCall {
  readonly id: number;
  readonly count: number;
  readonly attempt: number;
}

/** Calls that run on one worker, one after the other. */
export interface CallBatch {
  readonly calls: readonly BatchCall[];
  /** True for the last attempt of a call that has lost workers. No later call may share its worker. */
  readonly isExclusive?: boolean;
}

export function sizeOf({ calls }: CallBatch): number {
  return calls.reduce((sum, { count }) => sum + count, 0);
}

/** Consequence of a lost worker or a failure: the call runs again, has failed, or was removed. */
export type CallFate = "again" | "failed" | "gone";

/**
 * Decides which call runs next, and how many run at once. By priority, then first come, first served. Short calls go to
 * workers in batches, whose size follows the measured duration of calls. A call that lost its worker runs alone,
 * because it may be what ends workers. A slice is divided where a batch ends within it.
 */
export interface CallQueue {
  /** Returns false if the queue is full. */
  add(call: QueuedCall): boolean;
  /** Forgets a call. Its result is ignored. */
  remove(id: number): void;
  /**
   * Returns the next batch for a free worker. undefined: no call waits. `isSteady`: the calls are like the measured
   * ones.
   */
  next(isSteady?: boolean): CallBatch | undefined;
  /** Returns the group of the batch that `next` would return. undefined: it has none, or it must run alone. */
  nextOverlapGroup(): object | undefined;
  /** Returns the calls at the first `count` positions, and the others. */
  cut(calls: readonly BatchCall[], count: number): readonly [BatchCall[], BatchCall[]];
  /** Returns a call for each position. */
  split(calls: readonly BatchCall[]): readonly BatchCall[];
  /** Returns the first positions of a batch. The others have not run, and take their places in the queue again. */
  shorten(batch: CallBatch, count: number): CallBatch;
  /** Gives each call of a batch a batch of its own, the next time that it is taken. */
  separate(batch: CallBatch): void;
  /** Reports that a batch has ended, and how long its calls ran. */
  finished(batch: CallBatch, ranMs: number): void;
  /** Returns false if the call was removed. */
  succeeded(id: number): boolean;
  /** Reports that the function of a call failed. This and `lost` take no slice of several items. */
  failed(id: number): CallFate;
  /** Reports that the worker of the call was lost. */
  lost(id: number): CallFate;
}

interface CallState extends QueuedCall {
  readonly line: WaitingLine;
  count: number;
  isWaiting: boolean;
  isAlone: boolean | undefined;
  attempt: number;
  retryCount: number;
  lossCount: number;
}

export function createCallQueue({ slotCount, callsMax, onDivide }: CallQueueOptions): CallQueue {
  const states = new ChurningMap<number, CallState>();
  /** A line for each priority that has occurred, the most urgent first. */
  const lines: WaitingLine[] = [];
  /** Calls that lost a worker. They run first, because they are the oldest, and alone. */
  const suspects: number[] = [];
  let meanMs: number | undefined;
  /** Number of waiting items beyond the first of each slice. */
  let extraCount = 0;

  const setWaiting = (state: CallState, isWaiting: boolean): void => {
    if (state.isWaiting !== isWaiting) extraCount += isWaiting ? state.count - 1 : 1 - state.count;
    state.isWaiting = isWaiting;
  };
  const take = (state: CallState): BatchCall => {
    setWaiting(state, false);
    state.attempt += 1;
    return { id: state.id, count: state.count, attempt: state.attempt - 1 };
  };
  const cut: CallQueue["cut"] = (calls, count) => {
    const parts: [BatchCall[], BatchCall[]] = [[], []];
    let left = count;
    for (const call of calls) {
      if (left <= 0 || call.count <= left) parts[left <= 0 ? 1 : 0].push(call);
      else {
        const rest = { ...call, id: call.id + left, count: call.count - left };
        parts[0].push({ ...call, count: left });
        parts[1].push(rest);
        const state = states.get(call.id);
        if (state !== undefined) {
          states.set(rest.id, { ...state, id: rest.id, count: rest.count });
          state.count = left;
          onDivide?.(call.id, left);
        }
      }
      left -= call.count;
    }
    return parts;
  };
  const shorten: CallQueue["shorten"] = (batch, count) => {
    if (count >= sizeOf(batch)) return batch;
    const [calls, others] = cut(batch.calls, count);
    const returned = others.flatMap(({ id }) => states.get(id) ?? []);
    for (const state of returned) {
      state.attempt -= 1;
      setWaiting(state, true);
    }
    returned[0]?.line.giveBack(returned.map(({ id }) => id));
    return { calls };
  };
  const groupOf = (id: number): object | undefined => states.get(id)?.overlapGroup;
  const lineOf = (priority: number): WaitingLine => {
    const line = lines.find((one) => one.priority === priority) ?? new WaitingLine(priority, states);
    if (!lines.includes(line)) lines.splice(lines.findLastIndex((one) => one.priority < priority) + 1, 0, line);
    return line;
  };
  const firstLine = (): WaitingLine | undefined => lines.find((line) => line.peek() !== undefined);
  const sizeOfBatch = (waitingCount: number, isSteady: boolean): number => {
    if (meanMs === undefined) return 1;
    const fair = Math.ceil(waitingCount / Math.max(1, slotCount()));
    const perMs = 1 / Math.max(meanMs, 1e-6);
    const wanted = isSteady ? Math.max(fair, Math.floor(undividedMs * perMs)) : fair;
    return Math.max(1, Math.min(batchItemsMax, wanted, Math.floor(batchMs * perMs)));
  };

  return {
    add({ id, count = 1, attemptsMax, retriesMax, overlapGroup, isAlone, priority = 100 }) {
      if (states.size >= callsMax) return false;
      const line = lineOf(priority);
      states.set(id, {
        id,
        count,
        isWaiting: true,
        attemptsMax,
        retriesMax,
        overlapGroup,
        isAlone,
        line,
        attempt: 0,
        retryCount: 0,
        lossCount: 0,
      });
      extraCount += count - 1;
      line.add(id);
      return true;
    },
    remove(id) {
      const state = states.get(id);
      if (state !== undefined) setWaiting(state, false);
      states.delete(id);
    },
    next(isSteady = false) {
      for (let id = suspects.shift(); id !== undefined; id = suspects.shift()) {
        const state = states.get(id);
        if (state !== undefined)
          return { calls: [take(state)], isExclusive: state.lossCount + 1 === state.attemptsMax };
      }
      const line = firstLine();
      if (line === undefined) return undefined;
      let room = sizeOfBatch(line.size + extraCount, isSteady);
      const calls: BatchCall[] = [];
      for (let id = line.peek(); id !== undefined && room > 0 && calls.length < batchCallsMax; id = line.peek()) {
        const state = states.get(id)!;
        const isAlone = state.isAlone === true;
        if (calls[0] !== undefined && (isAlone || state.count > room || groupOf(id) !== groupOf(calls[0].id))) break;
        line.shift();
        calls.push(take(state));
        if (isAlone || state.count > room) return shorten({ calls }, isAlone ? 1 : room);
        room -= state.count;
      }
      return { calls };
    },
    nextOverlapGroup() {
      const id = suspects.some((one) => states.has(one)) ? undefined : firstLine()?.peek();
      return id === undefined ? undefined : groupOf(id);
    },
    cut,
    split(calls) {
      const singles: BatchCall[] = [];
      for (const call of calls) {
        for (let rest = [call]; rest.length > 0;) {
          const [first, others] = cut(rest, 1);
          singles.push(...first);
          rest = others;
        }
      }
      return singles;
    },
    shorten,
    separate({ calls }) {
      for (const { id } of calls) if (states.has(id)) states.get(id)!.isAlone = true;
    },
    finished(batch, ranMs) {
      if (batch.calls.length === 0) return;
      const lastMs = ranMs / sizeOf(batch);
      meanMs = meanMs === undefined ? lastMs : meanMs + lastBatchShare * (lastMs - meanMs);
    },
    succeeded: (id) => states.delete(id),
    failed(id) {
      const state = states.get(id);
      if (state === undefined) return "gone";
      state.retryCount += 1;
      if (state.retryCount > state.retriesMax) {
        states.delete(id);
        return "failed";
      }
      state.line.add(id);
      return "again";
    },
    lost(id) {
      const state = states.get(id);
      if (state === undefined) return "gone";
      state.lossCount += 1;
      if (state.lossCount >= state.attemptsMax) {
        states.delete(id);
        return "failed";
      }
      suspects.push(id);
      return "again";
    },
  };
}
