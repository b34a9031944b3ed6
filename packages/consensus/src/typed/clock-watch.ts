import { chooseSuccessor } from "../driver/choose-successor.ts";
import type { CompanionHost } from "../driver/machine/companion.ts";
import { MemberClocks, skewMsMax } from "./member-clocks.ts";
import type { MemberCode } from "./member-codes.ts";

/** The others learn of a jump of this size at the next tick. */
const jumpMs = 10_000;
/** Monotonic clocks drift apart, and stand still while a machine sleeps. */
const announceMs = 60_000;
/** If all clocks are set at once, the greetings of the others arrive within this time. */
const graceMs = 1000;

/** Keeps the time of a wrong clock out of the log of a typed machine. */
export class ClockWatch {
  readonly #host: CompanionHost;
  readonly #monotonicMs: () => number;
  readonly #clocks = new MemberClocks();
  #announced: { readonly atMs: number; readonly offsetMs: number };
  /** The time of the next attempt to hand over. undefined: the own clock is right. */
  #handOverAtMs: number | undefined;
  #isWrongReported = false;
  #isLogReported = false;

  constructor(host: CompanionHost, monotonicMs: () => number) {
    this.#host = host;
    this.#monotonicMs = monotonicMs;
    const atMs = monotonicMs();
    this.#announced = { atMs, offsetMs: host.clock.nowMs() - atMs };
  }

  /** Call it when the greetings or the members have changed. */
  update(): void {
    const greetings = this.#host.greetings() as ReadonlyMap<number, MemberCode | undefined>;
    for (const greeting of greetings.values()) if (greeting) this.#clocks.receive(greeting, this.#monotonicMs());
    const { voters } = this.#host.config();
    this.#clocks.setVoters(voters.length, new Map([...greetings].filter(([id]) => voters.includes(id))));
  }

  /** Returns the time for a new transaction, given that of the own clock. */
  correct(nowMs: number, monotonicMs: number): number {
    return this.#clocks.correct(nowMs, monotonicMs);
  }

  tick(loggedMs: number): void {
    const nowMs = this.#host.clock.nowMs();
    const atMs = this.#monotonicMs();
    const announced = this.#announced;
    if (Math.abs(nowMs - atMs - announced.offsetMs) > jumpMs || atMs - announced.atMs > announceMs) {
      this.#announced = { atMs, offsetMs: nowMs - atMs };
      this.#host.announce();
    }
    const timeMs = this.correct(nowMs, atMs);
    this.#checkLog(loggedMs - timeMs);
    if (timeMs === nowMs) {
      this.#handOverAtMs = undefined;
      this.#isWrongReported = false;
    } else if (atMs >= (this.#handOverAtMs ??= atMs + graceMs)) {
      this.#handOverAtMs = atMs + graceMs;
      this.#reportWrong(nowMs - timeMs);
      // The task of `runAsLeader` reads the clock itself.
      const { followers } = this.#host.status();
      this.#host.handOver(chooseSuccessor(followers.filter(({ id }) => this.#clocks.agrees(id, timeMs, atMs))));
    }
  }

  #reportWrong(aheadMs: number): void {
    if (this.#isWrongReported) return;
    this.#isWrongReported = true;
    const skew = `${Math.round(Math.abs(aheadMs) / 60_000)} minutes ${aheadMs > 0 ? "ahead of" : "behind"}`;
    this.#host.warn(`this member's clock is ${skew} those of its quorum, so it does not lead; correct the clocks`);
  }

  /** Warns once, and again only after the clocks have reached the logged time. */
  #checkLog(aheadMs: number): void {
    if (aheadMs <= 0) this.#isLogReported = false;
    if (aheadMs <= skewMsMax || this.#isLogReported) return;
    this.#isLogReported = true;
    const problem = `the logged time is ${Math.round(aheadMs / 60_000)} minutes ahead of this member's clock`;
    const effect =
      "if the leader's clock was wrong, idempotency keys may have expired early, and commandTimeMs stands still that long";
    const remedy = "correct the clocks; then wait, or restore a backup by seedTypedStorage with restartTimeMs";
    this.#host.warn(`${problem}; ${effect}; ${remedy}`);
  }
}
