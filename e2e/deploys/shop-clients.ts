import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { MemberProcess } from "./member-process.ts";
import type { MemberRequest } from "./shop-member.ts";

type Call = Exclude<MemberRequest, { readonly kind: "inspect" }>;

const clientCount = 6;
/** The outcome of these is unknown, so the client repeats the call with its request id. */
const retriedCodes = new Set(["timeout", "closed", "overloaded", "machine-failed"]);

/** Clients that each make one call after the other, and check that the receipts continue their earlier results. */
export class ShopClients {
  /** The last acknowledged receipt of each client. */
  readonly receipts: Map<number, number> = new Map<number, number>();
  acknowledgedCount = 0;
  /** The first wrong outcome. */
  failure: unknown;
  readonly #members: () => readonly MemberProcess[];
  readonly #below: (bound: number) => number;
  #sequence = 0;
  #running: Promise<unknown> = Promise.resolve();
  #isPaused = true;

  constructor(members: () => readonly MemberProcess[], below: (bound: number) => number) {
    this.#members = members;
    this.#below = below;
  }

  start(): void {
    this.#isPaused = false;
    const clients = Array.from({ length: clientCount }, (_, index) => this.#run(index + 1));
    this.#running = Promise.all(clients).catch((thrown: unknown) => (this.failure ??= thrown));
  }

  /** Resolves when all calls have an outcome. */
  async pause(): Promise<void> {
    this.#isPaused = true;
    await this.#running;
  }

  async #run(client: number): Promise<void> {
    while (!this.#isPaused && this.failure === undefined) {
      const call = { client, sequence: (this.#sequence += 1), count: this.#below(10) };
      const outcome = await this.#outcomeOf(call, this.#below(10) === 0);
      if (outcome === undefined) continue;
      if (this.#below(20) === 0)
        assert.deepEqual((await this.#outcomeOf(call, false)) ?? outcome, outcome, "a retry differs");
      if (outcome === "rejected") continue;
      assert.equal(outcome[0], this.receipts.get(client) ?? 0, `the history of client ${client} has changed`);
      this.receipts.set(client, outcome[1]);
      this.acknowledgedCount += 1;
    }
  }

  /** undefined: the round has ended. */
  async #outcomeOf(
    call: Omit<Call, "kind">,
    wantsGift: boolean,
  ): Promise<readonly [number, number] | "rejected" | undefined> {
    for (let isFirst = true; this.failure === undefined; isFirst = false) {
      if (!isFirst) await delay(20);
      const members = this.#members().filter(({ settings }) => settings.isFaulty !== true);
      const member = members[this.#below(members.length)] as MemberProcess;
      // A retry may reach only members without `gift`. Its request id lets at most one of the two commands be applied.
      const kind = wantsGift && isFirst && member.settings.version > 1 ? "gift" : "sell";
      const { result, error } = await member.call({ ...call, kind });
      if (error === undefined) return result as [number, number];
      if (error.code === "proposal-rejected") return "rejected";
      if (!retriedCodes.has(error.code)) throw new Error(error.message);
    }
    return undefined;
  }
}
