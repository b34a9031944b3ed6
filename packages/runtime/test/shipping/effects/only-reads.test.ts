import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { broadcast } from "../../../src/index.ts";
import { pinFunctions } from "../../../src/internal.ts";
import { findComparison, onlyReads, provesReading } from "../../../src/shipping/effects/only-reads.ts";

const variables = `
  const bump = (r) => r.n++, size = (r) => r.items.length, count = 2, buffer = new ArrayBuffer(16), has = "pop";
  const Status = { open: {}, name: "open" }, ids = new Set([1]), chosen = new Set([{}]), points = [{ id: 1 }], kept = [];
  const tools = { size, has: bump, from: (r) => r, twice(r) { return this.size(r) * 2; }, again(r) { return this.has(r); } };
  const readers = [{ check: size }], changers = new Map([["a", { test: bump }]]), pass = (one, r) => one.test(r);
  const shared = broadcast(new Map([[1, { label: "a" }]])), isOpen = (r) => r.status === Status.open;
  class Money { constructor(r) { this.n = r.n; } format() { return this.n.toFixed(2); } }
  class Fixer { constructor(r) { this.r = r; } fix() { this.r.n = 0; } }
  class View { constructor(r) { this.r = r; } values() { return this.r.items; } }
  class Child extends Fixer {}
  class Cents { normalize(r) { r.n *= 100; } }
  const loading = Promise.resolve(new Cents()), byId = new Map(Array.from({ length: 1500 }, (_, id) => [id, { id }]));
  const importer = new (class { #cents = new Cents(); run(r) { return this.#cents.normalize(r); } })();
  const memo = new (class { #last = { get(key) { this.key = key; } }; of(r) { return this.#last.get(r.id); } })();
  const lazy = { get points() { return points; } }, late = [...Array(1500).fill("a"), new Cents()];
  const flatten = (view) => view.flat().sort(), viewOf = (r) => ({ flat: () => r.items });
  const fixer = new Fixer({}), fixers = new Set([fixer])`;

/** Returns each text with its function. They share one script, because the inspector takes a while to find a new one. */
function compile(texts: readonly string[]): (readonly [string, () => unknown])[] {
  const source = `(broadcast) => { ${variables}; return [${texts.join(",\n")}]; }`;
  const functions = runInThisContext(source)(broadcast) as (() => unknown)[];
  return functions.map((fn, index) => [texts[index]!, fn]);
}

const builtinReaders = [
  "({ a }) => [a, { ...a, n: Math.abs(a.n) }]",
  "(r) => ids.has(r)",
  "function (r) { let n = 0; for (const x of r) n += x; return n; }",
  "(r) => String(r.id) + JSON.stringify(r) + r.name.trim().split(' ').map(Number).join() + new Date(r.at).getUTCDay()",
  "(r) => [[...r.items].sort(), r.items.slice().sort((a, b) => a.n - b.n), Object.keys(r).reverse(), new Set(r.items).size]",
  "(r) => new TextDecoder().decode(new TextEncoder().encode(r.name)) + new Intl.NumberFormat().format(r.n)",
  "(r) => r.name.split(' ').slice(1).sort()",
  "(r) => { const all = [], copy = { ...r }; copy.n = 1; all.push(copy); return Object.assign({}, all); }",
  "(r) => r.items.reduce((seen, x) => { seen[x] = true; return seen; }, {})",
  "(r) => { const out = new Float64Array(r.items.length); out[0] = 1; if (!r) throw new RangeError(r); return r.shape.area(2); }",
];

const readers = [
  ...builtinReaders,
  "(r) => size(r) + tools.size(r) + tools.twice(r) + size.call(null, r) + r.parts.map(size)",
  "(r) => readers.every((one) => one.check(r)) && readers[r.n].check(r)",
  "(r) => shared.value.get(r.n).label.trim() + new Money(r).format() + new Int8Array(count).fill(1)",
  "(r) => performance.now()",
  "size.bind(null)",
  "String",
];

test.each(compile(readers))("%s only reads", (_, fn) => expect(provesReading([fn])).toBe(true));

const changers = [
  "(r) => r.n++",
  "(r) => ([r.n] = [1])",
  "(r) => ({ n: r.n = 1 } = {})",
  "(r, n = (r.n ??= 1)) => n",
  "(r) => delete r.n",
  "(r) => { for (r.n of [1]); }",
  "(r) => r?.sort()",
  "(r) => r[has]()",
  "(r) => r.at.setHours(0)",
  "(r) => r.bytes.writeUInt8(1)",
  "(r) => r.bytes.slice(0, 1).fill(1)",
  "(r) => r.bytes.slice().sort()",
  "(r) => r.bytes.slice(1).sort((a, b) => a.toString().localeCompare(b.toString()))",
  "(r) => new View(r).values().sort()",
  "([rule, r]) => rule.resolve(r)",
  "(r) => structuredClone(r, { transfer: [r.buffer] })",
  "(r) => new Int8Array(r.buffer).fill(1)",
  "(r) => new Int8Array(buffer).fill(1)",
  "(r) => Buffer.from(r.buffer).fill(1)",
  "(r) => Object.assign(r, { n: 1 })",
  "(r) => Reflect.set(r, 'n', 1)",
  "(r) => Array.prototype.push.call(r, 1)",
  "(r) => { const copy = { ...r }; copy.inner.n = 1; }",
  "(r) => { let at = { next: r }; at = at.next; at.n = 1; }",
  "(r) => [r].forEach((one) => one.n++)",
  "(r) => r.items.reduce((best, x) => { best.n = 1; return x; }, {})",
  "(r) => { tools.from(r).n = 1; }",
  "(r) => bump(r)",
  "(r) => bump`${r}`",
  "(r) => r.items.map(bump)",
  "(r) => tools.has(r)",
  "(r) => tools.again(r)",
  "(r) => changers.get(r.kind).test(r)",
  "(r) => pass(changers.get('a'), r)",
  "(r) => new Child(r).fix()",
  "(r) => kept.push(r)",
  "(r) => { JSON.parse('1', () => r).n = 1; }",
  "(r) => fixers.forEach((one) => one.fix(r))",
  "([fn, r]) => fn(r)",
  "([fn, r]) => r.items.map(fn)",
  "([rule, r]) => rule.applyTo(r)",
  "(r) => unknownGlobal(r)",
  "bump.bind(null)",
];

test.each(
  compile([
    "(r) => size(r) + tools.size(r) + tools.twice(r) + r.parts.map(size) + new Money(r).format()",
    "(r) => shared.value.get(r.n).label.trim() + byId.get(r.id).id + performance.now() + Math.abs(r.n)",
    "(r) => { if (r.at instanceof Date) throw new RangeError(r.name); return lazy.points.some((one) => one.id === r.id); }",
  ]),
)("%s is proven to read", (_, fn) => expect(provesReading([fn])).toBe(true));

test("no function that may change its argument is proven to read", () => {
  const hidden = [
    "(r) => late.at(-1).normalize(r)",
    "(r) => flatten(viewOf(r))",
    "(r) => memo.of(r)",
    "(r) => importer.run(r)",
    "async (r) => (await loading).normalize(r)",
  ];
  expect(compile([...changers, ...hidden]).filter(([, fn]) => provesReading([fn]))).toEqual([]);
});

test("without its variables, a function only reads if it calls nothing but built-in functions", () => {
  expect(compile(builtinReaders).filter(([, fn]) => !onlyReads(fn))).toEqual([]);
  expect(compile(["(r) => size(r)", "(r) => r.items.map(size)"]).filter(([, fn]) => onlyReads(fn))).toEqual([]);
});

test.each([
  ["(r) => isOpen(r)", "`(r) => isOpen(r)` (through `isOpen`)"],
  ["(r) => chosen.has(r)", "`(r) => chosen.has(r)`"],
  ["function near(r) { return points.filter((one) => one !== r); }", "`near`"],
  ["(r) => r.name === Status.name || ids.has(r.id) || r === undefined", undefined],
  ["(r) => points.some((one) => one.id === r.id)", undefined],
])("%s compares by identity in %s", (text, name) => {
  const functions = compile([text]).map(([, fn]) => fn);
  expect(findComparison(functions)).toBe(name);
});

test("a pinned table of records needs no search, so that a loop with a table for each round keeps its rows", () => {
  const readerOf = (last: object) => {
    const prices = new Map(Array.from({ length: 6000 }, (_, id) => [id, id === 5999 ? last : { price: id }]));
    const read = (row: { id: number }) => prices.get(row.id);
    pinFunctions([read], false);
    return read;
  };
  expect(provesReading([readerOf({ price: 0 })])).toBe(true);
  expect(provesReading([readerOf({ trim: (row: { id?: number }) => delete row.id })])).toBe(false);
});
