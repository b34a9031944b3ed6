import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { onlyReads } from "../../../src/shipping/closure/only-reads.ts";

const check = (text: string): boolean => onlyReads(runInThisContext(`(${text})`) as () => unknown);

test.each([
  "({ a }) => [a, { ...a, n: Math.abs(a.n) }]",
  "(r) => known.has(r)",
  "function (r) { let n = 0; for (const x of r) n += x; return n; }",
])("%s only reads", (text) => expect(check(text)).toBe(true));

test.each([
  "(r) => r.n++",
  "(r) => ([r.n] = [1])",
  "(r, n = (r.n ??= 1)) => n",
  "(r) => delete r.n",
  "(r) => { for (r.n of [1]); }",
  "(r) => r?.sort()",
  "(r) => r[has]()",
  "(r) => helper(r)",
  "(r) => new Helper(r)",
  "(r) => helper`${r}`",
  "((r) => r.n++).bind(null)",
])("%s may change its argument", (text) => expect(check(text)).toBe(false));
