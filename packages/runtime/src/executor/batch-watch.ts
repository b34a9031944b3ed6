import { batchLateMs, type CallNote } from "../calls/call-notes.ts";
import type { CalledMessage, FromThread, LastStarted, SentAnswer, SentBatch } from "./thread-messages.ts";
import { newSharedWord } from "./thread-words.ts";

export type OnBatchNews = (message: Extract<FromThread, { kind: "note" | "answered" }>) => void;

/**
 * Collects the answers of a batch that `run` sends to a thread. If a call is late or ends the thread, the batch shrinks to that call, so
 * that the others neither wait for it nor fail with it.
 */
export async function watchBatch(
  { calls, mayShrink }: SentBatch,
  onNote: (note: CallNote) => void,
  run: (lastStarted: LastStarted | undefined, onNews: OnBatchNews) => Promise<CalledMessage>,
): Promise<CalledMessage> {
  const answers: SentAnswer[] = [];
  const lastStarted = mayShrink === true && calls.length > 1 ? newSharedWord() : undefined;
  /** Returns false if an answer is in flight, or if the batch has shrunk already. */
  const shrink = (): boolean => {
    const index = answers.length;
    if (lastStarted === undefined || Atomics.compareExchange(lastStarted, 0, index, -1) !== index) return false;
    onNote({ kind: "alone", index, answers: answers.splice(0) });
    return true;
  };
  const timer = lastStarted && setInterval(() => shrink() && clearInterval(timer), batchLateMs);
  try {
    const end = await run(lastStarted, (news) =>
      news.kind === "note" ? onNote(news.note) : answers.push(news.answer),
    );
    return { ...end, answers: [...answers, ...end.answers] };
  } catch (thrown) {
    shrink();
    throw thrown;
  } finally {
    clearInterval(timer);
  }
}
