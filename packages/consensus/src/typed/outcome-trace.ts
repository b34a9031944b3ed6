import type { Zxid } from "../core/zxid.ts";
import type { Stamp } from "./call-format.ts";

export interface Outcome {
  readonly position: Zxid;
  readonly name: string;
  readonly hash: number;
  readonly isOverflow: boolean;
}

/** The origin of a stamp: a log entry, a note from the leader, or the file that this replica wrote in its last run. */
export type StampSource = "log" | "note" | "file";

export interface Mismatch {
  readonly outcome: Outcome;
  readonly stamp: Stamp;
  readonly source: StampSource;
}

/** A leader that differs logs no stamps, and a log of release 0.1.5 has none, so outcomes would pile up. */
const outcomesMax = 16_384;

/**
 * The outcomes of this replica that no stamp in the log has covered yet. All replicas apply the same calls, so the
 * position of a stamp's last hash tells which call each hash belongs to.
 */
export class OutcomeTrace {
  /** The leader's outcomes up to this position were compared. */
  comparedUpTo: Zxid = 0n;
  #outcomes: Outcome[] = [];
  /** Stamps whose last call is not applied yet. */
  readonly #early: Partial<Record<StampSource, Stamp | undefined>> = { note: undefined, file: undefined };

  get outcomes(): readonly Outcome[] {
    return this.#outcomes;
  }

  /** True until the replay has reached the outcomes of the last run. */
  get awaitsReplay(): boolean {
    return this.#early.file !== undefined;
  }

  reset(outcomes: readonly Outcome[]): void {
    this.#outcomes = [...outcomes];
  }

  /** Returns a stamp of the outcomes after a position; undefined if there are none. */
  stampAfter(position: Zxid): Stamp | undefined {
    const outcomes = this.#outcomes;
    const last = outcomes[outcomes.length - 1]?.position ?? 0n;
    if (last <= position) return undefined;
    return { last, hashes: outcomes.slice(this.#countUpTo(position)).map(({ hash }) => hash) };
  }

  /** Adds the outcome of an entry, and compares the stamp of that entry. */
  add(outcome: Outcome, stamp: Stamp | undefined): Mismatch | undefined {
    if (this.#outcomes.push(outcome) > outcomesMax) this.#outcomes.splice(0, outcomesMax / 2);
    let mismatch: Mismatch | undefined;
    if (stamp !== undefined) {
      mismatch = this.#compare(stamp, "log");
      this.#outcomes.splice(0, this.#countUpTo(stamp.last));
    }
    const { note, file } = this.#early;
    if (note !== undefined) mismatch ??= this.expect(note, "note", outcome.position);
    if (file !== undefined) mismatch ??= this.expect(file, "file", outcome.position);
    return mismatch;
  }

  /** Compares a stamp from outside the log, at once or when its last call is applied. */
  expect(stamp: Stamp, source: "note" | "file", applied: Zxid): Mismatch | undefined {
    const isEarly = stamp.last > applied;
    this.#early[source] = isEarly ? stamp : undefined;
    return isEarly ? undefined : this.#compare(stamp, source);
  }

  #compare(stamp: Stamp, source: StampSource): Mismatch | undefined {
    const { last, hashes } = stamp;
    if (source !== "file" && last > this.comparedUpTo) this.comparedUpTo = last;
    const end = this.#countUpTo(last);
    if (this.#outcomes[end - 1]?.position !== last) return undefined;
    // A snapshot or an earlier stamp may cover the first calls.
    for (let back = Math.min(end, hashes.length); back > 0; back -= 1) {
      const outcome = this.#outcomes[end - back] as Outcome;
      if (outcome.hash !== hashes[hashes.length - back]) return { outcome, stamp, source };
    }
    return undefined;
  }

  #countUpTo(position: Zxid): number {
    return this.#outcomes.findLastIndex((outcome) => outcome.position <= position) + 1;
  }
}
