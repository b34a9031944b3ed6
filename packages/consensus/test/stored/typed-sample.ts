// The machine and the values of the stored typed replica. They must stay as they are, because the sample has their calls.
import { commandTimeMs, defineMachine } from "../../src/index.ts";

export const shelf = defineMachine({
  initial: { items: new Map<string, unknown>() },
  commands: {
    put(state, name: string, value: unknown) {
      if (state.items.has(name)) throw new RangeError(`${name} is taken`);
      state.items.set(name, value);
      return [state.items.size, value];
    },
  },
});

/** The second version of `shelf`. Its `mix` makes each kind of change, because the sample has the hashes of their outcomes. */
export const secondShelf = defineMachine({
  codeVersion: 2,
  initial: { items: new Map<string, unknown>(), times: [] as number[] },
  migrateState: (state) => void (state.times = [commandTimeMs()]),
  commands: {
    ...shelf.commands,
    mix({ items, times }, name: string) {
      const item = items.get(name) as { date: Date; bytes: Uint8Array; map: Map<bigint, Set<unknown>>; other: unknown };
      item.date.setTime(times.shift() ?? 0);
      item.bytes.fill(times.push(commandTimeMs(), 0.5));
      item.map.get(1n)?.add(times).delete("a");
      item.other = { item, list: [1, "two"] };
      return times.length;
    },
  },
});

/** Returns a value with each supported kind. It holds one object twice. */
export function everyKind(): Record<string, unknown> {
  const shared = { text: "größe \u{1F600}" };
  return {
    primitives: [true, null, undefined, 1.5, -0, Number.NaN, -Infinity, 2n ** 70n],
    dictionary: Object.assign(Object.create(null) as object, { key: 1 }),
    map: new Map([[1n, new Set(["a"])]]),
    date: new Date(Date.UTC(2026, 0, 1)),
    bytes: Uint8Array.of(0, 255),
    buffer: Buffer.from([1, 254]),
    first: shared,
    second: shared,
  };
}
