import type { LateWork, WorkBehavior } from "./draw-late-work.ts";

/** The final report about an item. `lost`: its thread or process ended in its last attempt. */
export type WorkOutcome = "succeeded" | "failed" | "timed-out" | "lost";

/** An entry of a trace. A host is one life of a thread or process, so its successor has another name. */
export type WorkEvent =
  /** The item's function was called, or has returned or thrown. */
  | { readonly kind: "start" | "end"; readonly item: number; readonly host: string }
  /** The host has ended, with all that ran there. `kill`: the adapter ended it. `stop`: an item or Tutti did. */
  | { readonly kind: "kill" | "stop"; readonly host: string }
  | { readonly kind: "outcome"; readonly item: number; readonly outcome: WorkOutcome };

/** The promises in which the places differ. */
export interface LateWorkRules {
  /** `host`: each host may run `concurrency` items. `all`: all hosts together may. */
  readonly concurrencyOf: "host" | "all";
  /** Maximum number of starts of an item that no end of a host interrupts. Default: 1 for each behavior. */
  readonly startsMax?: Partial<Record<WorkBehavior, number>>;
  /** Maximum number of starts of any item. Default: `attemptsMax`. */
  readonly attemptsMax?: number;
  /** Replaces the allowed outcomes of some behaviors. `none`: the item may have no outcome, and need not start. */
  readonly outcomes?: Partial<Record<WorkBehavior, readonly (WorkOutcome | "none")[]>>;
}

const usualOutcomes: Record<WorkBehavior, readonly WorkOutcome[]> = {
  return: ["succeeded"],
  throw: ["failed"],
  "finish-late": ["timed-out"],
  hang: ["timed-out"],
  block: ["timed-out"],
  exit: ["lost"],
};

interface ItemRecord {
  /** The host of each start. */
  readonly hosts: string[];
  /** Number of starts whose host was killed, blocked or ended by an item before the outcome. */
  interruptedCount: number;
  readonly outcomes: WorkOutcome[];
}

interface Run {
  readonly item: number;
  readonly host: string;
}

/** Returns a sentence for each violation of the rule for late work. The trace must be in causal order. */
export function judgeLateWork(work: LateWork, trace: readonly WorkEvent[], rules: LateWorkRules): string[] {
  const faults = new Set<string>();
  const records = work.items.map((): ItemRecord => ({ hosts: [], interruptedCount: 0, outcomes: [] }));
  const nameOf = (item: number): string => `item ${item} (${work.items[item]})`;
  let running: Run[] = [];
  for (const event of trace) {
    if (event.kind === "outcome") {
      records[event.item]!.outcomes.push(event.outcome);
      continue;
    }
    const here = running.filter(({ host }) => host === event.host);
    switch (event.kind) {
      case "start": {
        if (here.some(({ item }) => item === event.item)) faults.add(`${nameOf(event.item)} ran beside itself`);
        const count = 1 + (rules.concurrencyOf === "host" ? here : running).length;
        if (count > work.concurrency) faults.add(`${count} items ran at once, at a concurrency of ${work.concurrency}`);
        running.push(event);
        records[event.item]!.hosts.push(event.host);
        break;
      }
      case "end": {
        const ended = here.find(({ item }) => item === event.item);
        running = running.filter((run) => run !== ended);
        break;
      }
      case "kill":
      case "stop": {
        running = running.filter((run) => !here.includes(run));
        const isForced = event.kind === "kill" || here.some(({ item }) => /block|exit/.test(work.items[item]!));
        // An item that has ended counts too, because its result may not have left the host.
        for (const record of isForced ? records : [])
          if (record.outcomes.length === 0 && record.hosts.at(-1) === event.host) record.interruptedCount += 1;
      }
    }
  }
  for (const [item, record] of records.entries())
    for (const fault of faultsOfItem(work.items[item]!, record, { attemptsMax: work.attemptsMax, ...rules }))
      faults.add(`${nameOf(item)} ${fault}`);
  return [...faults];
}

function* faultsOfItem(
  behavior: WorkBehavior,
  { hosts, interruptedCount, outcomes }: ItemRecord,
  rules: LateWorkRules & { readonly attemptsMax: number },
): Generator<string> {
  const startsMax = Math.min(rules.attemptsMax, (rules.startsMax?.[behavior] ?? 1) + interruptedCount);
  if (hosts.length > startsMax) yield `started ${hosts.length} times, but may start ${startsMax} times`;
  if (outcomes.length > 1) yield `has ${outcomes.length} outcomes: ${outcomes.join(", ")}`;
  const outcome = outcomes[0] ?? "none";
  const allowed = [...(rules.outcomes?.[behavior] ?? usualOutcomes[behavior])];
  if (interruptedCount > 0 && hosts.length >= rules.attemptsMax) allowed.push("lost");
  if (outcome !== "none" && hosts.length === 0) yield `has the outcome ${outcome} without a start`;
  else if (!allowed.includes(outcome)) yield `has the outcome ${outcome}, but must have ${allowed.join(" or ")}`;
}
