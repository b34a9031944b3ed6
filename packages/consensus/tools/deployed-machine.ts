// Three versions of a typed machine, for `npm run sim -- --versions`.
import { commandTimeMs, defineMachine, type Machine, versionInForce } from "../src/index.ts";
import { createTypedWorkload, type StackWorkload } from "../src/sim/index.ts";

interface Shop {
  stock: Map<number, number>;
  /** From version 2 on. */
  sold?: number[];
  /** From version 3 on. */
  lastSaleMs?: number;
}

function sell(state: Shop, item: number, count: number): number {
  const left = (state.stock.get(item) ?? 0) - count;
  if (left < 0) throw new Error("sold out");
  if (versionInForce() >= 2 && count > 3) throw new Error("at most 3");
  state.stock.set(item, left);
  if (versionInForce() >= 2) state.sold?.push(item);
  if (versionInForce() >= 3) state.lastSaleMs = commandTimeMs();
  return left;
}

const add = ({ stock }: Shop, item: number, count: number): number =>
  stock.set(item, (stock.get(item) ?? 0) + count).size;
const forget = ({ sold }: Shop): number | undefined => sold?.shift();

/** `plant`: `migration-differs` makes the migration depend on the number of its runs in this process. */
export function createDeployedWorkload(plant?: string): StackWorkload<Machine> {
  if (plant !== undefined && plant !== "migration-differs")
    throw new RangeError(`--plant must be migration-differs with --versions, got ${plant}`);
  let runCount = 0;
  const migrateState = (state: Shop, from: number): void => {
    if (from === 1) state.sold = [plant === undefined ? state.stock.size : (runCount += 1)];
    if (from === 2) state.lastSaleMs = commandTimeMs();
  };
  const stock = new Map([[0, 5]]);
  const first = defineMachine({ initial: { stock } as Shop, commands: { sell, add } });
  const commands = { sell, add, forget };
  const second = defineMachine({ codeVersion: 2, initial: { stock, sold: [] } as Shop, commands, migrateState });
  const third = defineMachine({
    codeVersion: 3,
    initial: { stock, sold: [], lastSaleMs: 0 } as Shop,
    commands,
    migrateState,
  });
  return createTypedWorkload(third, {
    earlierVersions: [first, second],
    call: (chance) =>
      chance.nextUnit() < 0.2
        ? ["forget"]
        : [chance.nextUnit() < 0.6 ? "sell" : "add", chance.nextBelow(4), chance.nextBelow(6)],
    invariant: ({ sold, lastSaleMs }) => {
      if (sold === undefined || lastSaleMs === undefined) throw new Error("each migration has run");
    },
  });
}
