// The part of a task thread that runs batches of calls.
import { coversPosition, errorOfAbort, type CallAbort } from "../../calls/batch-aborts.ts";
import { callWithNotes, canBeHeld, isThenable, positionCountOf, type CallNote } from "../../calls/call-notes.ts";
import { CallStop, runningCalls } from "../../calls/call-signal.ts";
import { CallTimes } from "../../calls/call-times.ts";
import { transfersOf, withTransfersOf } from "../../calls/moved.ts";
import { flatten, unflatten, type FlatValue } from "../../codec/flat-values.ts";
import { packResult } from "../../calls/returned-errors.ts";
import { unpackClasses } from "../../codec/pack-classes.ts";
import { copyArguments } from "../../codec/row-copier.ts";
import { estimateBytes, unreadable, type TravelRules } from "../../codec/serialized-values.ts";
import type { AnyFunction } from "../../core/job.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { CapturedValues } from "../../shipping/closure/rebuild/template.ts";
import { runLazyChecks } from "../../shipping/state/lazy-checks.ts";
import { AbortReceiver } from "../abort-channel.ts";
import { AnswerBoard } from "../answer-board.ts";
import { withBuffers } from "../../codec/keep-buffers.ts";
import { portError } from "../../jobs/portable-error.ts";
import { awakeRanMsMax, type ThreadChannel } from "../thread-channel.ts";
import type { ThreadLink } from "../thread-link.ts";
import type { CallsMessage, FromThread, LastStarted, SentCall, ToThread } from "../thread-messages.ts";
import type { SentAnswer } from "../../calls/call-notes.ts";
import { begunBatchWord, functionsWord, type ThreadWords } from "../thread-words.ts";
import { throwIfEnding } from "../user-addons.ts";
import { RunningMarker } from "./running-marker.ts";

/** Returns a list with the function of a call. */
export type MakeFunction = (variables: CapturedValues | undefined) => readonly AnyFunction[];

type ReadyAnswer =
  | (SentAnswer & { readonly valueCount?: number })
  | { readonly kind: "flat"; readonly flat: FlatValue }
  /** The answer is on the board. */
  | { readonly kind: "written" };

const written: ReadyAnswer = { kind: "written" };

/** A batch in progress. */
interface Batch {
  readonly id: number;
  readonly isMarked: boolean;
  readonly send: (note: CallNote) => void;
  /** True if the size of its results is limited. */
  readonly isMeasured: boolean;
  /** Number of its positions. */
  readonly size: number;
  /** undefined: the batch cannot shrink. */
  readonly lastStarted: LastStarted | undefined;
  readonly aborts: CallAbort[];
  /** The present position. */
  index: number;
  /** undefined: no function runs. */
  stop: CallStop | undefined;
  /** The `sentCount` of the channel, up to which answers may go to the board. undefined: they go as messages. */
  boardSentCount: number | undefined;
  /** True if it ends with the present position. */
  isCut: boolean;
}

/** A call in progress. Its function and arguments are built in the run of its first item. */
interface OpenCall {
  readonly sent: SentCall;
  readonly make: MakeFunction | undefined;
  /** undefined: its function has loaded. */
  readonly failure: ReadyAnswer | undefined;
  /** The position of the present item in its slice. */
  offset: number;
  built: { readonly fn: (...all: readonly unknown[]) => unknown; readonly args: readonly unknown[] } | undefined;
}

/** A result with fewer values is not too deep for the parent's stack. */
const shallowValuesMax = 500;

/** Claims the next position. False: the parent has taken it back. */
function mayStartNext({ lastStarted, index }: Batch): boolean {
  return lastStarted === undefined || Atomics.compareExchange(lastStarted, 0, index, index + 1) >= 0;
}

function failed(thrown: unknown): ReadyAnswer {
  return { kind: "error", error: portError(thrown) };
}

function build({ sent, make }: OpenCall, { size }: Batch): NonNullable<OpenCall["built"]> {
  const fn = make?.(sent.variables)[0] as ((...all: readonly unknown[]) => unknown) | undefined;
  if (fn === undefined) throw new RuntimeError("invalid-argument", `the function ${sent.key} was never announced`);
  const args =
    sent.flatArgs === undefined
      ? unpackClasses({ value: sent.args, classes: sent.classes })
      : (unflatten(sent.flatArgs.flat) as unknown[]);
  return { fn, args: sent.isShared === true && size > 1 ? copyArguments(args) : args };
}

export class CallRunner {
  /** Functions of calls, by key. */
  readonly functions: Map<string, Promise<MakeFunction>> = new Map();
  readonly aborts: AbortReceiver;
  /** True after an uncaught error. The parent fails the present call for it, so no further one may start. */
  hasCrashed: boolean = false;
  readonly #channel: ThreadChannel<FromThread, ToThread>;
  readonly #words: ThreadWords;
  readonly #marker: RunningMarker;
  readonly #rules: TravelRules;
  readonly #times: CallTimes | undefined;
  readonly #board = AnswerBoard.ofThisThread();

  constructor(channel: ThreadChannel<FromThread, ToThread>, link: ThreadLink, words: ThreadWords) {
    this.#channel = channel;
    this.#words = words;
    this.aborts = new AbortReceiver(link.abortPort, words);
    this.#marker = new RunningMarker(words);
    this.#times = link.times && new CallTimes(link.times);
    this.#rules = { isSerialized: true, staysInProcess: link.isInDriver };
  }

  async run(message: CallsMessage): Promise<void> {
    const { id, calls, resultBytesMax } = message;
    if (this.hasCrashed) return;
    // This precedes `throwIfEnding`, so the parent knows which batches of an ending thread will never start.
    Atomics.store(this.#words, begunBatchWord, id);
    const startedAtMs = performance.now();
    const seen = new Set<object>();
    let resultBytes = 0;
    const batch = this.#openBatch(message);
    for (const sent of calls) {
      let call: OpenCall;
      try {
        call = { sent, make: await this.functions.get(sent.key), failure: undefined, offset: 0, built: undefined };
      } catch (thrown) {
        call = { sent, make: undefined, failure: failed(thrown), offset: 0, built: undefined };
      }
      for (; call.offset < (sent.slice?.count ?? 1); call.offset += 1, batch.index += 1) {
        const pending = call.failure ?? this.#answerWhileWritten(call, batch);
        const answer = pending instanceof Promise ? await pending : pending;
        if (resultBytesMax !== undefined && (answer.kind === "value" || answer.kind === "error"))
          resultBytes += estimateBytes(answer.kind === "value" ? answer.value : answer.error, seen);
        const isLast = batch.isCut || batch.index === batch.size - 1 || resultBytes > (resultBytesMax ?? Infinity);
        if (isLast || this.hasCrashed || !mayStartNext(batch))
          return this.#end(id, answer, performance.now() - startedAtMs);
        if (answer.kind === "written") continue;
        batch.boardSentCount = undefined;
        if (answer.kind === "flat") this.#channel.post([id, answer.flat, -1]);
        else this.#send(answer, (one) => ({ kind: "answered", id, answer: one }));
      }
    }
  }

  #openBatch({ id, calls, resultBytesMax, usesBoard, lastStarted }: CallsMessage): Batch {
    const channel = this.#channel;
    const send = (note: CallNote): void => {
      batch.isCut ||= note.kind === "waiting";
      const mayOvertake = note.kind === "started" && batch.boardSentCount === channel.sentCount;
      channel.post(withBuffers({ kind: "note", id, note } satisfies FromThread, [note]));
      if (mayOvertake) batch.boardSentCount = channel.sentCount;
    };
    const batch: Batch = {
      id,
      isMarked: canBeHeld(calls),
      send,
      isMeasured: resultBytesMax !== undefined,
      size: positionCountOf(calls),
      lastStarted: usesBoard ? this.#board.lastStarted : lastStarted,
      aborts: [],
      index: 0,
      stop: undefined,
      boardSentCount: usesBoard ? channel.sentCount : undefined,
      isCut: false,
    };
    this.aborts.follow(id, (abort) => {
      batch.aborts.push(abort);
      if (coversPosition(abort, batch.index)) batch.stop?.abort(errorOfAbort(abort));
    });
    return batch;
  }

  #end(id: number, answer: ReadyAnswer, ranMs: number): void {
    this.aborts.leave(id);
    if (answer.kind === "flat") this.#channel.post([id, answer.flat, ranMs]);
    else if (answer.kind === "written") this.#channel.post({ kind: "called", id, answers: [], ranMs });
    else this.#send(answer, (last) => ({ kind: "called", id, answers: [last], ranMs }));
    if (ranMs < awakeRanMsMax) this.#channel.shortWait.begin();
  }

  /**
   * Goes on to the next items of a slice while their answers go to the board. Returns the answer of the present one. An
   * asynchronous function would take longer for a short item, and much longer to compile.
   */
  #answerWhileWritten(call: OpenCall, batch: Batch): ReadyAnswer | Promise<ReadyAnswer> {
    for (const lastOffset = (call.sent.slice?.count ?? 1) - 1; ; call.offset += 1, batch.index += 1) {
      const answer = this.#answer(call, batch);
      if (answer !== written || call.offset === lastOffset || !mayStartNext(batch)) return answer;
    }
  }

  /** Runs a plain call or an item. Returns a promise only if the function does. */
  #answer(call: OpenCall, batch: Batch): ReadyAnswer | Promise<ReadyAnswer> {
    try {
      throwIfEnding();
      this.aborts.poll();
      const abort = batch.aborts.find((one) => coversPosition(one, batch.index));
      if (abort !== undefined) {
        // The further items of the slice need no answer.
        batch.isCut ||= coversPosition(abort, batch.index + 1);
        throw errorOfAbort(abort);
      }
      batch.stop = new CallStop(this.aborts.poll);
      Atomics.add(this.#words, functionsWord, 1);
      const recordRun = this.#times?.start(call.sent.queuedAtMs!);
      let pending: Promise<unknown> | undefined;
      let result: unknown;
      try {
        result = this.#call(call, batch);
        if (isThenable(result)) pending = Promise.resolve(result);
      } finally {
        if (pending === undefined) this.#leave(batch, recordRun);
      }
      return pending === undefined ? this.#ready(result, batch) : this.#readyLater(pending, batch, recordRun);
    } catch (thrown) {
      return failed(thrown);
    }
  }

  #call(call: OpenCall, batch: Batch): unknown {
    const { sent, offset } = call;
    const { fn, args } = (call.built ??= build(call, batch));
    const invoke = (): unknown =>
      sent.slice === undefined ? fn(...args) : fn(args[offset], sent.slice.index + offset);
    const run = (): unknown => callWithNotes(invoke, sent, { index: batch.index, offset, send: batch.send });
    if (sent.wantsWaiting === true) return this.#runShared(run, batch.stop!, batch);
    runningCalls.alone = batch.stop;
    return run();
  }

  #leave(batch: Batch, recordRun: (() => void) | undefined): void {
    recordRun?.();
    Atomics.sub(this.#words, functionsWord, 1);
    batch.stop = runningCalls.alone = undefined;
  }

  async #readyLater(
    pending: Promise<unknown>,
    batch: Batch,
    recordRun: (() => void) | undefined,
  ): Promise<ReadyAnswer> {
    try {
      let value: unknown;
      try {
        value = await pending;
      } finally {
        this.#leave(batch, recordRun);
      }
      return this.#ready(value, batch);
    } catch (thrown) {
      return failed(thrown);
    }
  }

  /** Copies a result. Throws if it cannot be sent. */
  #ready(value: unknown, batch: Batch): ReadyAnswer {
    runLazyChecks();
    // The size of a result is estimated from its objects.
    if (!batch.isMeasured) {
      // An answer on the board would overtake the progress and the output that are still in the port.
      const isOnBoard = batch.boardSentCount === this.#channel.sentCount && batch.index < batch.size - 1;
      if (isOnBoard && this.#board.write(value)) return written;
      const flat = flatten(value);
      if (flat !== undefined) return { kind: "flat", flat };
    }
    const packed = packResult(value, this.#rules);
    if (packed.value !== value) withTransfersOf([value], [packed.value]);
    return { kind: "value", ...packed };
  }

  #runShared(run: () => unknown, stop: CallStop, { id, isMarked }: Batch): unknown {
    const inContext = (): unknown => runningCalls.shared.run(stop, run);
    return isMarked ? this.#marker.run(id, stop, inContext) : inContext();
  }

  /** Sends an answer, or the reason why it cannot be cloned. */
  #send(answer: Extract<ReadyAnswer, SentAnswer>, toMessage: (answer: SentAnswer) => FromThread): void {
    const failure = (thrown: unknown): FromThread => toMessage({ kind: "error", error: portError(thrown) });
    if (answer.kind === "error") return this.#channel.post(toMessage(answer));
    const { value, classes, valueCount = 0 } = answer;
    try {
      const transfers = transfersOf([value]);

      if (valueCount > shallowValuesMax) this.#channel.postSubstitute(failure(unreadable("the result")));
      this.#channel.post(
        withBuffers(toMessage({ kind: "value", value, ...(classes && { classes }) }), [value]),
        transfers,
      );
    } catch (thrown) {
      this.#channel.post(failure(thrown));
    }
  }
}
