// A query cannot fall back once a loop or a sink has its first rows. So the parts that may fail on an unneeded row are
// computed into tables first. The rest of the query streams, because it may be far longer than its reader wants.
import { randomUUID } from "node:crypto";
import type { QueryRun } from "../../frame/session/frame-engine.ts";
import { numberPlans } from "../../plan/content/equal-plans.ts";
import { partsToComputeFirst, pushIntoUnions } from "../../plan/content/extra-rows.ts";
import { isCorrelated } from "../../plan/physical/correlation.ts";
import { fixTime, readsClock } from "../../plan/physical/fix-time.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { nodesBelow, nodesOf, withParts } from "../../plan/walk-plan.ts";
import { isMaterialized, mayBeRandom } from "../sql/repeated-plans.ts";
import type { EngineHost } from "../stages/engine-host.ts";

/** The tables of one query. Call `drop` at its end, also if `compute` has failed. */
export class FirstParts {
  readonly #host: EngineHost;
  /** By the number of a node. */
  readonly #attachments: Map<number, string> = new Map();

  constructor(host: EngineHost) {
    this.#host = host;
  }

  /** Fills the tables, if the attempt needs any. Returns the plan that reads them. */
  async compute(given: ResolvedPlan, run: QueryRun): Promise<ResolvedPlan> {
    if (run.attempt?.mayFailLate !== true) return given;
    const { plan, parts } = splitAtOneTime(pushIntoUnions(given));
    // Each part is a query of its own, so rows that it shares with another one need a table, too.
    const below = parts.includes(plan) ? [] : [...nodesBelow(parts)];
    const shared = below.filter((node) => isMaterialized(node) && !isCorrelated(node));
    const numbers = numberPlans(nodesOf(plan), { isUnique: mayBeRandom });
    const stored = new Set([...parts, ...shared].map((node) => numbers.get(node)));
    const made = new Map<ResolvedPlan, ResolvedPlan>();
    for (const [node, number] of numbers) {
      const input = withParts(node, (part) => made.get(part) as ResolvedPlan);
      made.set(node, stored.has(number) ? await this.#store(number, input, run) : input);
    }
    return made.get(plan) as ResolvedPlan;
  }

  async drop(): Promise<void> {
    if (this.#attachments.size > 0) await this.#host.drop([...this.#attachments.values()]);
  }

  async #store(number: number, input: ResolvedPlan, run: QueryRun): Promise<ResolvedPlan> {
    let attachment = this.#attachments.get(number);
    if (attachment === undefined) {
      attachment = `first_${randomUUID().replaceAll("-", "")}`;
      this.#attachments.set(number, attachment);
      await this.#host.keep(input.kind === "shared" ? input.input : input, attachment, run);
    }
    return { kind: "kept", attachment, input, schema: input.schema };
  }
}

/** Chooses the first parts so that all of the query sees the same current time. */
function splitAtOneTime(given: ResolvedPlan): { readonly plan: ResolvedPlan; readonly parts: readonly ResolvedPlan[] } {
  const fixed = fixTime(given, BigInt(Date.now()) * 1000n);
  if (!nodesOf(fixed).some(readsClock)) return { plan: fixed, parts: partsToComputeFirst(fixed) };
  // An SQL text reads the engine's clock, so all uses of the time must be in one statement.
  const parts = partsToComputeFirst(given);
  return { plan: given, parts: parts.flatMap(nodesOf).some(readsClock) ? [given] : parts };
}
