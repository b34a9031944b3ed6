import path from "node:path";
import { inspect } from "node:util";
import { createPrng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createFunctionTable, type SentFunction } from "../../src/calls/function-table.ts";
import type { AnyFunction } from "../../src/index.ts";
import { captureClosures, reviveClosures } from "../../src/internal.ts";
import { loadClosures } from "../../src/shipping/closure/rebuild/revive.ts";
import { createStateWatch } from "../../src/shipping/state/state-watch.ts";
import { runWithState } from "../shipping/project/run-with-state.ts";

const createTable = (): ReturnType<typeof createFunctionTable> =>
  createFunctionTable({
    watch: createStateWatch({ setup: [], env: {}, isRemote: false }),
    logger: undefined,
    hasTemplates: true,
    forgetKeys() {},
  });

const submit = (): undefined => undefined;
const isPassed = ({ variables }: SentFunction): boolean => variables !== undefined && "passed" in variables;

async function call({ bytes, variables }: SentFunction): Promise<unknown> {
  const revive = await loadClosures(bytes, { broadcasts: new Map() }, variables !== undefined);
  return revive(structuredClone(variables))[0]!();
}

const plainValues: readonly ((n: number) => unknown)[] = [
  (n) => ({ n, at: new Date(n), list: [n, "text", null, undefined, -0, BigInt(n)] }),
  (n) => [{ n }],
  (n) => ((one) => Object.assign(one, { self: one }))({ n }),
];

const otherValues: readonly ((n: number) => unknown)[] = [
  (n) => n,
  () => null,
  () => undefined,
  (n) => Object.freeze({ n }),
  (n) => ({ inner: Object.seal([n]) }),
  (n) => Object.defineProperty({}, "n", { value: n }),
  (n) => Object.defineProperty([n], 0, { writable: false }),
  () => Object.defineProperty({}, "n", { get: () => 1, enumerable: true, configurable: true }),
  (n) => Object.assign(Object.create(null) as object, { n }),
  (n) => new Map([[n, n]]),
  (n) => Array.from({ length: 2_000 }, () => n),
  () => ({ math: Math }),
  () => path,
  () => Math.floor,
];

test.each(scaledSeeds(3))(
  "variables that are sent like arguments arrive as from a graph, with seed %i",
  async (seed) => {
    const random = createPrng(seed);
    const draw = (n: number): unknown => {
      const all = random.nextUnit() < 0.8 ? plainValues : otherValues;
      return all[random.nextBelow(all.length)]!(n);
    };
    const functionOf =
      (one: unknown, other: unknown): AnyFunction =>
      () => {
        const parts = [one, other].flatMap((value) => [
          value,
          ...Object.values<unknown>((value ?? {}) as Record<string, unknown>),
        ]);
        return [
          inspect([one, other], { showHidden: true, depth: 3 }),
          one === other,
          one === path,
          parts.map((part) => [
            part === Math,
            Object.isExtensible(part),
            Object.getOwnPropertyDescriptor(part ?? {}, 0)?.writable,
          ]),
        ];
      };
    const table = createTable();
    let passedCount = 0;
    for (let n = 0; n < 100; n += 1) {
      const one = draw(n);
      const other = random.nextUnit() < 0.2 ? one : draw(n);
      const [expected] = await reviveClosures(captureClosures([functionOf(one, other)]).bytes);
      const sent = table.prepare(functionOf(one, other), submit);
      if (Array.isArray(one)) one.length = 0;
      expect(await call(sent)).toEqual(expected!());
      if (isPassed(sent)) passedCount += 1;
    }
    expect(passedCount).toBeGreaterThan(20);
  },
);

test("a function that writes to an object is checked each time, even if earlier ones of its place had none", () => {
  const table = createTable();
  const functionOf =
    (rows: number[] | undefined): AnyFunction =>
    () => {
      rows!.push(1);
    };
  const passed = [undefined, undefined, undefined, [], [], []].map((rows) =>
    isPassed(table.prepare(functionOf(rows), submit)),
  );
  expect(passed).toEqual([false, false, true, false, false, false]);
});

test("an inline function sees each change of its module's constants and variables, and of imported data", async () => {
  const { value } = await runWithState("thread", {
    "taxes.js": "export const taxes = { vat: 1 };",
    head: `import { taxes } from "./taxes.js";
      const rates = { north: 0 };
      let extra = 0;`,
    body: `const seen = [];
      for (let n = 0; n < 8; n++) {
        rates.north = extra = taxes.vat = n;
        if (n === 6) rates.south = new Map([[1, 100]]);
        const local = n;
        seen.push(
          executor.submit(() => rates.north + (rates.south?.get(1) ?? 0)),
          executor.submit(() => rates.north + extra),
          executor.submit(() => rates.north + local),
          executor.submit(() => rates.north + taxes.vat),
        );
      }
      return await Promise.all(seen);`,
  });
  expect(value).toEqual(Array.from({ length: 8 }, (_, n) => [n + (n < 6 ? 0 : 100), 2 * n, 2 * n, 2 * n]).flat());
});
