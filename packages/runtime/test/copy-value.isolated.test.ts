import { setFlagsFromString } from "node:v8";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { registerClass } from "../src/index.ts";
import { cloneValue, packValue } from "../src/internal.ts";

setFlagsFromString("--allow-natives-syntax");
const isUnboxed = runInThisContext("(list) => %HasDoubleElements(list)") as (list: unknown) => boolean;

class Mark {
  readonly name = "mark";
}
registerClass("Mark", Mark);

test.each([{}, new Mark()])("the clones of a received zero value have unboxed numbers, beside %o", (other) => {
  const zero = { sums: [0.5, 1.5], others: ["a", other], byKey: new Map([[1, [0.5]]]) };
  const received = structuredClone(packValue(zero, "a test"));
  // Optimized code boxes the numbers of lists that it reads beside other lists.
  const clone = Array.from({ length: 20_000 }, () => cloneValue(received)).at(-1)!;
  expect(clone).toStrictEqual(zero);
  expect([clone.sums, clone.byKey.get(1)].map(isUnboxed)).toEqual([true, true]);
});
