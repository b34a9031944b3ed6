import { QueryScope } from "../../../base/queries/query-scope.ts";
import { maskPasswords } from "../../../plan/parse/mask-passwords.ts";
import { untilAborted } from "../../../base/aborted.ts";
import { DatasetError } from "../../../base/dataset-error.ts";
import { reportUnreceived } from "../../../base/unreceived-error.ts";
import { findInPlan } from "../../../plan/nodes/leaves.ts";
import type { PlanNode } from "../../../plan/nodes/plan-node.ts";
import type { QueryOptions } from "../../data-frame.ts";
import { deferredNode, isDeferred } from "../../session/deferred-plan.ts";
import { EnclosingWork, type EnclosingCommand } from "../../session/enclosing-work.ts";
import type { FrameSession } from "../../session/frame-session.ts";
import type { RunningQuery } from "../../session/running-query.ts";
import { noResult } from "./results.ts";

export type CommandWork = (query: RunningQuery) => Promise<PlanNode | undefined | void>;

interface QueuedCommand extends EnclosingCommand {
  readonly controller: AbortController;
  readonly scope: QueryScope;
  /** True if the function of a frame has started it. It can then succeed although an earlier command fails. */
  readonly isInner: boolean;
  /** The actions that wait for its result. */
  readonly readers: Set<RunningQuery>;
  /** It never rejects. */
  ended: Promise<void>;
  hasEnded: boolean;
  result?: Promise<PlanNode>;
  /** The error for those who come after it. */
  failure?: DatasetError;
  markReceived?: () => void;
}

/**
 * Runs the commands of a session one after the other. If a command fails whose frame the program has not read, the
 * later commands do not run, and the next action or `close` gets the error.
 */
export class CommandQueue {
  readonly #session: () => FrameSession;
  /** The private side of the plans that `add` returns. */
  readonly #commands: WeakMap<object, QueuedCommand> = new WeakMap();
  /** The commands that have not succeeded yet, and whose outcome no action will report. */
  readonly #unread: Set<QueuedCommand> = new Set();
  /** Each releases a call of `waitFor` if a command waits for its caller. */
  readonly #releases: Set<() => void> = new Set();
  #last: QueuedCommand | undefined;

  constructor(session: () => FrameSession) {
    this.#session = session;
  }

  /** Resolves after all commands so far. undefined: they have ended, or the caller is a part of one. */
  get pending(): Promise<void> | undefined {
    return this.#last?.hasEnded === false && !isInCommand() ? this.#last.ended : undefined;
  }

  /** Starts a command in its turn. Returns the plan of its result. */
  add(sql: string, work: CommandWork): PlanNode {
    const session = this.#session();
    session.host.checkOpen();
    const turn = this.pending;
    const earlier = isInCommand() ? [] : lastOf([...this.#unread]);
    const controller = new AbortController();
    const command: QueuedCommand = {
      controller,
      scope: QueryScope.root(controller.signal),
      queue: this,
      isInner: EnclosingWork.current !== undefined,
      readers: new Set(),
      ended: Promise.resolve(),
      hasEnded: false,
    };
    const onProgress: QueryOptions["onProgress"] = (progress) =>
      command.readers.forEach(({ onProgress }) => onProgress?.(progress));
    const run = async (): Promise<PlanNode> => {
      await this.waitFor(turn, command.controller.signal);
      const failure = earlier.find((one) => one.failure !== undefined)?.failure;
      if (failure !== undefined) throw (command.failure = failure);
      const call = { name: "sparkSql", options: { onProgress }, parent: command.scope };
      return (await new EnclosingWork(command).run(() => session.queries.run(call, work))) ?? noResult(session);
    };
    const result = (command.result = run());
    const fail = (cause: unknown): void => {
      const { code, plainMessage } = DatasetError.from(cause);
      command.failure ??= new DatasetError(
        code,
        `an earlier statement failed, so nothing after it has run: ${statementLabel(sql)}: ${plainMessage}`,
        // Repeating the later call would not repeat the statement.
        { cause, isConflict: false },
      );
    };
    const settled = result.then(() => void this.#unread.delete(command), fail);
    command.ended = settled.then(() => turn).then(() => void (command.hasEnded = true));
    command.markReceived = reportUnreceived(result, statementLabel(sql), "its frame");
    const plan = deferredNode(() => result.finally(() => this.#receive(command)));
    this.#commands.set(plan, command);
    this.#unread.add(command);
    if (isInCommand()) return plan;
    this.#last = command;
    const enclosing = EnclosingWork.current;
    if (enclosing !== undefined)
      enclosing.ownCommands = Promise.all([enclosing.ownCommands, settled]).then(() => undefined);
    return plan;
  }

  /** Returns what an action must wait for. An action on the frame of a command can cancel it, and gets its progress. */
  turnOf(query: RunningQuery): Promise<void> | undefined {
    const { plan } = query.call;
    if (this.#last === undefined && this.#unread.size === 0) return undefined;
    const read =
      plan === undefined ? [] : findInPlan(plan, isDeferred).flatMap((node) => this.#commands.get(node) ?? []);
    for (const command of read) shareChanges(command, query);
    if (this.pending === undefined && this.#unread.size === 0) return undefined;
    const own = read.filter((one) => !one.hasEnded || one.failure !== undefined);
    if (isInCommand() || query.isNested) return undefined;
    for (const command of own) {
      this.#receive(command);
      command.readers.add(query);
      const cancel = (): void => command.controller.abort(query.signal.reason);
      if (query.signal.aborted) cancel();
      else query.signal.addEventListener("abort", cancel);
    }
    if (own.length > 0) cancelThrough(query, own);
    return own.length > 0 ? undefined : this.finish(query.signal);
  }

  /**
   * Waits for all commands so far, and throws the error that nobody has received. undefined: there is nothing to wait
   * for.
   */
  finish(signal?: AbortSignal): Promise<void> | undefined {
    const { pending } = this;
    if (pending === undefined && this.#unread.size === 0) return undefined;
    return this.waitFor(pending, signal).then(() => {
      const failed = [...this.#unread].find(({ failure }) => failure !== undefined);
      if (failed?.failure === undefined) return;
      this.#receive(failed);
      throw failed.failure;
    });
  }

  /**
   * Waits for a value of `pending`. If a command waits for the work that encloses the caller, that work is a part of
   * the command, and waits only for the commands that it has queued itself.
   */
  async waitFor(pending: Promise<void> | undefined, signal: AbortSignal | undefined): Promise<void> {
    const work = EnclosingWork.current;
    const ownCommands = work?.ownCommands;
    const released = Promise.withResolvers<unknown>();
    const release = (): void => {
      if (work?.waitingCommands.some(({ queue }) => queue === this) === true) released.resolve(ownCommands);
    };
    if (work !== undefined) this.#releases.add(release);
    release();
    try {
      await untilAborted(() => Promise.race([pending, released.promise]), signal);
    } finally {
      this.#releases.delete(release);
    }
  }

  onWait(): void {
    for (const release of this.#releases) release();
  }

  /** The program learns the outcome of a command, and so of all that share its failure. */
  #receive(command: QueuedCommand): void {
    for (const one of this.#unread) {
      if (one !== command && (one.failure === undefined || one.failure !== command.failure)) continue;
      this.#unread.delete(one);
      one.markReceived?.();
    }
  }
}

/**
 * Lets commands decide whether their action is canceled. Otherwise it could report that for a write that has committed.
 */
function cancelThrough(query: RunningQuery, commands: readonly QueuedCommand[]): void {
  query.onCancel = (reason) => {
    for (const { controller } of commands) controller.abort(reason);
    void Promise.allSettled(commands.flatMap(({ result }) => result ?? [])).then((ends) => {
      // Other results than rows in memory are queries, which may take long.
      if (!ends.some((end) => end.status === "fulfilled" && end.value.kind !== "local")) return;
      query.onCancel = undefined;
      query.cancel(reason);
    });
  };
}

/**
 * An action can fail while its command goes on. So the command counts as a change until it has ended or is aborted
 * without one.
 */
function shareChanges({ scope: { signal, changes }, result, hasEnded }: QueuedCommand, query: RunningQuery): void {
  const withdraw = query.scope.changes.add();
  const settle = (): void => (changes.maybeApplied ? undefined : withdraw());
  if (hasEnded) return settle();
  signal.addEventListener("abort", settle);
  void result?.then(settle, settle);
}

/** Returns the commands that have the failure of any earlier one. */
function lastOf(commands: readonly QueuedCommand[]): readonly QueuedCommand[] {
  return [commands.findLast(({ isInner }) => !isInner), commands.at(-1)].filter((one) => one !== undefined);
}

function isInCommand(): boolean {
  return EnclosingWork.current?.command?.hasEnded === false;
}

/** Returns the start of a statement, for messages. */
export function statementLabel(sql: string): string {
  const text = maskPasswords(sql.replace(/^(?:\s+|--.*|\/\*[^]*?\*\/)*/, "").slice(0, 400))
    .replaceAll(/\s+/g, " ")
    .trim();
  // The value of a setting may be a password.
  return text.replace(/^(set [^=]*=).*/i, "$1…").replace(/^(.{60}).+/, "$1…");
}
