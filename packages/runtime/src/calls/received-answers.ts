import { reviveError } from "../executor/portable-error.ts";
import type { SentAnswer } from "../executor/thread-messages.ts";
import type { BatchStart, CallAnswer } from "./call-lane.ts";
import type { CallNote } from "./call-notes.ts";

/** Revives the errors among the answers of another thread. */
export function receivedAnswers(answers: readonly SentAnswer[]): readonly CallAnswer[] {
  return answers.map((one) => (one.kind === "value" ? one : { kind: "error", error: reviveError(one.error) }));
}

/** Returns the listener for the notes that another thread sends about a batch. */
export function noteReceiver({ onNote }: BatchStart): (note: CallNote) => void {
  return (note) => onNote(note.kind === "alone" ? { ...note, answers: receivedAnswers(note.answers) } : note);
}
