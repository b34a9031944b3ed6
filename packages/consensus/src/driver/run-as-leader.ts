import { kinds, offAbort, onAbort, showValue } from "@tutti/stdx";
import { checkArguments, checkOptions } from "../call-checks.ts";
import { invalidOptions } from "../consensus-error.ts";
import type { Replica } from "./replica.ts";

/** Options of {@link runAsLeader}. */
export interface LeaderTaskOptions {
  /** Aborting the signal ends the task for good. */
  readonly signal?: AbortSignal;
}

/**
 * Runs a task each time that this replica becomes the leader, after the earlier entries are applied. The task's signal
 * aborts when the leadership ends, and the next run waits for the end of this one. A leader that is cut off notices
 * that late, so tasks of two members can overlap.
 *
 * Resolves when the replica has stopped or `signal` has aborted, and the task has ended. Rejects if the task fails
 * before its signal aborts.
 *
 * ```ts
 * import { createMemoryDisk, createMemoryNetwork, defineMachine, openTypedReplica, runAsLeader } from "@tutti/consensus";
 *
 * const machine = defineMachine({ initial: { terms: 0 }, commands: { count: (state) => (state.terms += 1) } });
 * const { transport } = createMemoryNetwork();
 * const replica = await openTypedReplica({ id: 1, members: [1], machine, storage: createMemoryDisk(), transport });
 * await runAsLeader(replica, async (signal) => {
 *   console.log(await replica.withOptions({ signal }).count()); // => 1
 *   await replica.close();
 * });
 * ```
 */
export async function runAsLeader(
  replica: Pick<Replica, "events" | "status" | "stopped">,
  task: (signal: AbortSignal) => unknown,
  options: LeaderTaskOptions = {},
): Promise<void> {
  checkArguments("runAsLeader", arguments, 3);
  checkOptions("runAsLeader", options, { signal: kinds.signal });
  if (typeof task !== "function") throw invalidOptions(`runAsLeader: task must be a function, got ${showValue(task)}`);
  const signal = options?.signal;
  const run = { isOver: signal?.aborted === true, changed: Promise.withResolvers<void>() };
  let term: { readonly epoch: number; readonly controller: AbortController } | undefined;
  const { id } = replica.status();
  // The status is ahead of the events while the state machine lags.
  let isAnnounced = replica.status().leader === id;
  /** undefined: the task must not run. */
  const ledEpoch = (): number | undefined => {
    const { leader, epoch } = replica.status();
    return leader === id && isAnnounced && !run.isOver ? epoch : undefined;
  };
  const onChange = (): void => {
    if (term?.epoch !== ledEpoch()) term?.controller.abort();
    run.changed.resolve();
  };
  const onLeader = ({ leader }: { readonly leader: number | undefined }): void => {
    isAnnounced = leader === id;
    onChange();
  };
  const onRole = ({ to }: { readonly to: string }): void => {
    isAnnounced &&= to === "leading";
    onChange();
  };
  const end = (): void => {
    run.isOver = true;
    onChange();
  };
  replica.events.on("leader", onLeader).on("role", onRole);
  onAbort(signal, end);
  void replica.stopped.then(end);
  try {
    // A replica that has already stopped may still report itself as the leader.
    await Promise.resolve();
    while (!run.isOver) {
      run.changed = Promise.withResolvers<void>();
      const epoch = ledEpoch();
      if (epoch === undefined || term?.controller.signal.aborted === false) await run.changed.promise;
      else {
        term = { epoch, controller: new AbortController() };
        await runTerm(task, term.controller.signal);
      }
    }
  } finally {
    term?.controller.abort();
    offAbort(signal, end);
    replica.events.off("leader", onLeader).off("role", onRole);
  }
}

async function runTerm(task: (signal: AbortSignal) => unknown, signal: AbortSignal): Promise<void> {
  try {
    await task(signal);
  } catch (thrown) {
    if (!signal.aborted) throw thrown;
  }
}
