import { isUtf8 } from "node:buffer";
import { warnLate, warnOnce } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import { struct, t, type Struct } from "../frame/columns/schema.ts";
import type { BadRecord, SourceBatch } from "../frame/streams/stream-source.ts";
import type { DeadLetterShape } from "../frame/streams/stream-target.ts";

export const deadLetterColumns: Struct<DeadLetterShape> = struct({
  place: t.string,
  error: t.string,
  record: t.string.nullable(),
  bytes: t.binary.nullable(),
});

/** undefined: the program has not chosen, which means `fail`. */
export type BadRecordPolicy = "fail" | "skip" | "keep-dead-letters" | undefined;

/** Applies the policy of a query to the malformed records of one source in one batch. */
export class BadRecords implements Pick<SourceBatch, "skipsBadRecords" | "reject" | "tolerates" | "skipFile"> {
  readonly #policy: BadRecordPolicy;
  readonly #source: string;
  readonly skipsBadRecords: boolean;
  readonly deadLetters: DeadLetterShape[] = [];
  recordCount = 0;
  missingFileCount = 0;

  constructor(policy: BadRecordPolicy, source: string) {
    this.#policy = policy;
    this.#source = source;
    this.skipsBadRecords = policy !== undefined && policy !== "fail";
  }

  readonly reject = ({ place, content, error }: BadRecord): void => {
    if (!this.skipsBadRecords) throw withRemedy(error);
    this.recordCount += 1;
    if (this.#policy === "skip") {
      warnOnce(
        "TUTTI_DROPPED_DATA",
        `skipping malformed records of ${this.#source}; the progress of the query counts them`,
      );
      return;
    }
    const bytes = typeof content === "string" ? Buffer.from(content) : content;
    const text = content === null || typeof content === "string" ? content : new TextDecoder().decode(content);
    this.deadLetters.push({
      place: withoutZeroBytes(place),
      error: withoutZeroBytes(error.message),
      record: text && withoutZeroBytes(text),
      bytes: bytes !== null && (!isUtf8(bytes) || bytes.includes(0)) ? bytes : null,
    });
  };

  readonly tolerates = (record: BadRecord): boolean => {
    if (this.#policy === undefined)
      warnOnce("TUTTI_CHANGED_DATA", `${record.error.message}; to reject such records, set badRecords in writeTo`);
    else this.reject(record);
    return this.#policy === undefined;
  };

  readonly skipFile = (name: string): void => {
    this.missingFileCount += 1;
    warnOnce(
      "TUTTI_DROPPED_DATA",
      `skipping ${name}, which was removed before it was read; to fail instead, set missingFiles: "fail"`,
    );
  };
}

/** The strings of PostgreSQL cannot contain them. */
function withoutZeroBytes(text: string): string {
  return text.replaceAll("\0", "\uFFFD");
}

/** At this length, a letter fits into the default limits of topics, znodes and databases, even as escaped JSON. */
const cutLength = 10_000;

/** Writes dead letters. If their target rejects them, it gets the start of the long ones, so that the stream can continue. */
export async function writeDeadLetters(
  letters: readonly DeadLetterShape[],
  write: (letters: readonly DeadLetterShape[]) => Promise<void>,
): Promise<void> {
  try {
    await write(letters);
  } catch (thrown) {
    const isLong = ({ error, record, bytes }: DeadLetterShape): boolean =>
      [error, record, bytes].some((part) => (part?.length ?? 0) > cutLength);
    const long = letters.find(isLong);
    const isRejected = thrown instanceof DatasetError && ["write-failed", "invalid-value"].includes(thrown.code);
    if (long === undefined || !isRejected) throw thrown;
    await write(
      letters.map(({ place, error, record, bytes }) => ({
        place,
        error: error.slice(0, cutLength).toWellFormed(),
        record: record?.slice(0, cutLength).toWellFormed() ?? null,
        bytes: bytes?.subarray(0, cutLength) ?? null,
      })),
    );
    warnLate(
      "TUTTI_CHANGED_DATA",
      `the dead letter of ${long.place} has only the first ${cutLength} characters of its record, because its target has rejected the whole: ${thrown.plainMessage}`,
    );
  }
}

/** Adds to the error of a malformed record how a query gets past it. */
export function withRemedy(error: Error): Error {
  const remedy = '; to continue after malformed records, pass badRecords: "skip" or { deadLetters } to writeTo';
  if (!error.message.endsWith(remedy)) error.message += remedy;
  return error;
}
