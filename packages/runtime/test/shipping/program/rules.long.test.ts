import { expect, test } from "vitest";
import { runWithState } from "../project/run-with-state.ts";

const rejected = "cannot-travel";

/** A module of its own, which the function imports as `m`; the code of the program; and its result. */
type Case = readonly [module: string, program: string, expected: unknown];

/** Runs all cases in one process. `top`: more statements for the main module. */
async function expectOutcomes(place: string, cases: Record<string, Case>, top = "", files = {}): Promise<void> {
  const all = Object.entries(cases);
  const own = (code: string, at: number): string => code.replaceAll(/\bm\./g, `m${at}.`);
  const { value } = await runWithState(place, {
    ...files,
    ...Object.fromEntries(all.map(([, [module]], at) => [`m${at}.js`, module])),
    head: `${all.map((_, at) => `import * as m${at} from "./m${at}.js";`).join("\n")}\n${top}`,
    body: `const map = (fn) => executor.map([1, 1, 2], fn), outcomes = [];
      ${all.map(([, [, code]], at) => `outcomes.push(await (async () => { ${own(code, at)} })().catch((error) => error.code ?? error.message));`).join("\n")}
      return outcomes;`,
  });
  expect(Object.fromEntries(all.map(([name], at) => [name, (value as unknown[])[at]]))).toEqual(
    Object.fromEntries(all.map(([name, [, , expected]]) => [name, expected])),
  );
}

const direct = "return map(m.f);";

test("a write fails if other code or a later result reads it, and a memo or a scratch value does not", async () => {
  await expectOutcomes("thread", {
    "a counter": ["let n = 0; export const f = () => ++n;", direct, rejected],
    "a running total": ["let sum = 0; export function f(x) { sum = sum + x; return sum; }", direct, rejected],
    "a seeded closure": [
      "const seeded = (s) => () => (s = (s * 7) % 11); export const f = seeded(1);",
      "return map(() => m.f());",
      rejected,
    ],
    "a counter in an instance": [
      "class Ids { last = 0; next() { return ++this.last; } } export const ids = new Ids();",
      "return map(() => m.ids.next());",
      rejected,
    ],
    "counts by key": [
      "const c = new Map(); export function f(x) { const n = (c.get(x) ?? 0) + 1; c.set(x, n); return n; }",
      direct,
      rejected,
    ],
    "numbered keys": [
      "const c = new Map(); export function f(x) { if (!c.has(x)) c.set(x, c.size); return c.get(x); }",
      direct,
      rejected,
    ],
    "seen keys": [
      "const s = {}; export function f(x) { if (s[x]) return false; s[x] = true; return true; }",
      direct,
      rejected,
    ],
    "a set that skips an effect": [
      "const s = new Set(); export async function f(x) { if (s.has(x)) return; s.add(x); await Promise.resolve(x); }",
      direct,
      rejected,
    ],
    "a set that skips a row": [
      "const s = new Set(); export function f(x) { const out = []; if (!s.has(x)) { s.add(x); out.push(x); } return out; }",
      direct,
      rejected,
    ],
    "a set that skips a warning or the work for a memo": [
      `const s = new Set(), t = {};
       export function f(x) { if (!s.has(x)) { s.add(x); console.error(x); t[x] = 2 * x; } return t[x]; }`,
      direct,
      [2, 2, 4],
    ],
    "a global pattern": ["const p = /\\d/g; export const f = (x) => p.test(String(x));", direct, rejected],
    "global patterns that start again": [
      `const p = { a: /1/g, b: /1/g, c: /1/g };
       export function f(x) {
         let n = 0;
         p.a.lastIndex = 0;
         while (p.b.exec(String(x))) n++;
         return [p.a.test(String(x)), n, p.c.test(String(x)) ? String(x).replace(p.c, "a") : ""].join();
       }`,
      direct,
      ["true,1,a", "true,1,a", "false,0,"],
    ],
    "the previous row": [
      "let last = 0; export function f(x) { const d = x - last; last = x; return d; }",
      direct,
      rejected,
    ],
    "a flag for the program": [
      "let hasRun = false; export const f = () => { hasRun = true; }, ask = () => hasRun;",
      "await map(m.f); return m.ask();",
      rejected,
    ],
    "a list behind a getter": [
      "const s = { all: [] }; export const get = () => s;",
      "await map((x) => void m.get().all.push(x)); return m.get().all;",
      rejected,
    ],
    "a list as a parameter": [
      "export const all = [], addTo = (list, x) => { list.push(x); };",
      "await map((x) => m.addTo(m.all, x)); return m.all;",
      rejected,
    ],
    "a list that is reset first": [
      "export const all = [], f = (x) => { all.push(x); };",
      "m.all.length = 0; await map(m.f); return m.all;",
      rejected,
    ],
    "a count in each element": [
      "export const rules = [{ hits: 0 }]; export function f() { for (const rule of rules) rule.hits++; }",
      "await map(m.f); return m.rules;",
      rejected,
    ],
    "a helper below its call": [
      "",
      "const c = new Map(); await map(f); return c.size; function f(x) { return c.get(x) ?? c.set(x, x).get(x); }",
      rejected,
    ],
    "a memo": ["const c = [1]; export const f = (x) => (c[x] ??= 2 * f(x - 1));", direct, [2, 2, 4]],
    "a memo of the last call": [
      "let k, v; export function f(x) { if (x !== k) { k = x; v = x * 2; } return v; }",
      direct,
      [2, 2, 4],
    ],
    "a memo of valid keys": [
      "const ok = new Set(); export function f(x) { if (ok.has(x)) return true; if (x > 1) return false; ok.add(x); return true; }",
      direct,
      [true, true, false],
    ],
    "a scratch position": [
      "let at = 0; export function f(x) { at = 0; while (at < x) at++; return at; }",
      direct,
      [1, 1, 2],
    ],
    "a count for the log": [
      "let n = 0; export function f(x) { if (++n % 100 === 0) console.error(n); return x; }",
      direct,
      [1, 1, 2],
    ],
  });
});

test("a thread gets what the program has set, and repeats tools, lazy variables and settings", async () => {
  const files = {
    "node_modules/words/index.js": "exports.words = [];",
    "node_modules/words/more.js": 'require("./index.js").words.push("tea");',
    // This module uses a package of the functions, but does not change it.
    "routes.js": 'import { units } from "units"; export const size = units.size;',
    "node_modules/units/package.json": '{ "name": "units", "type": "module", "main": "index.js" }',
    "node_modules/units/index.js": `export const units = { size: 1, set(size) { this.size = size; } };
      export function createIds() { const held = new WeakRef({}); let last = 0; return () => (held.deref(), ++last); }`,
  };
  const top = `import { createIds, units } from "units";
    import "words/more.js";
    import "./routes.js";
    units.set(10);
    const nextId = createIds();
    const decoder = new TextDecoder(), query = new URLSearchParams(), stamp = new URL("a:" + Date.now());
    let plurals, header, ids, runId;`;
  const cases: Record<string, Case> = {
    "a setter": [
      "let k = 1; export const set = (to) => { k = to; }, f = (x) => x * k;",
      `m.set(3); ${direct}`,
      [3, 3, 6],
    ],
    "a table that is filled as a parameter": [
      "export const t = {}, fill = (into) => { into[1] = 7; }, f = (x) => t[x] ?? 0;",
      `m.fill(m.t); ${direct}`,
      [7, 7, 0],
    ],
    "a setting of the main module": [
      'import { units } from "units"; export const f = (x) => x * units.size;',
      direct,
      [10, 10, 20],
    ],
    "a plugin that is imported without a name": [
      'import { words } from "words"; export const f = () => words.length;',
      direct,
      rejected,
    ],
    "a constant": ["", "return map((x) => decoder.decode(Uint8Array.of(96 + x)));", ["a", "a", "b"]],
    "a lazy variable": [
      "",
      'return map((x) => ({ plurals: (plurals ??= new Intl.PluralRules("en")) }) && plurals.select(x));',
      ["one", "one", "other"],
    ],
    "a constant that the program changes": ["", 'query.append("a", "b"); return map(() => String(query));', rejected],
    "a constant from the clock": ["", "return map(() => stamp.href);", rejected],
    "a generator of a package": ["", "return map(() => nextId());", rejected],
    "a lazy generator": ["", "return map(() => (ids ??= createIds())());", rejected],
    "a lazy value from an argument": ["", "return map((x) => (header ??= String(x)));", rejected],
    "a lazy value from chance": [
      "export const draw = () => Math.random();",
      "return map(() => (runId ??= m.draw()));",
      rejected,
    ],
  };
  await expectOutcomes("thread", cases, top, files);
});

test("the class of an actor follows the rules of a function, with its fields, methods and base classes", async () => {
  const top = `import { createPool, exportOf } from "@tutti/runtime";
    async function ask(Class) {
      const pool = createPool({ threads: 1 });
      try {
        return await (await pool.spawn(Class)).methods.get();
      } finally {
        await pool.close();
      }
    }
    class Numbered { static n = 0; id = ++Numbered.n; get() { return this.id; } }
    class Cached { static memo = []; get() { return (Cached.memo[2] ??= 4); } }
    class Tuned { static k = 1; static tune(k) { Tuned.k = k; } get() { return Tuned.k; } }`;
  const priced = "export const s = { vat: 10 }; class Base { get() { return s.vat; } }";
  const ids = "let n = 0; const next = () => ++n;";
  const spawn = "return ask(m.A);";
  const cases: Record<string, Case> = {
    "a class of exportOf": [
      `${ids} export class A { get() { return next(); } }`,
      'return ask(exportOf("./m0.js", "A"));',
      1,
    ],
    "set data in a method": [`${priced} export { Base as A };`, `m.s.vat = 20; ${spawn}`, 20],
    "set data in an overridden method": [
      `${priced} export class A extends Base { get() { return super.get() + 1; } }`,
      `m.s.vat = 20; ${spawn}`,
      21,
    ],
    "set data in an imported base": [
      `${priced} export { Base };`,
      "m.s.vat = 20; return ask(class extends m.Base {});",
      20,
    ],
    "a static setter": [
      "export const s = { k: 1 }; export class A { static tune(k) { s.k = k; } get() { return s.k; } }",
      "m.A.tune(3); return [await ask(m.A), m.s.k];",
      [3, 3],
    ],
    "a counter in a method": [`${ids} export class A { get() { return next(); } }`, spawn, rejected],
    "a counter in a private method": [
      "let n = 0; export class A { #next() { return ++n; } get() { return this.#next(); } }",
      spawn,
      rejected,
    ],
    "a counter in a field of the base": [
      `${ids} class Base { id = next(); } export class A extends Base { get() { return this.id; } }`,
      spawn,
      rejected,
    ],
    "a counter in an imported base": [
      `${ids} export class Base { get() { return next(); } }`,
      "return ask(class extends m.Base {});",
      rejected,
    ],
    "a static counter": ["export class A { static n = 0; id = ++A.n; get() { return this.id; } }", spawn, rejected],
    "a static counter of the main module": ["", "return ask(Numbered);", rejected],
    "a static field that the program sets": ["", "Tuned.tune(4); return [await ask(Tuned), Tuned.k];", [4, 4]],
    "a static memo": ["", "return ask(Cached);", 4],
    "a counter in a static private method": [
      "let n = 0; export class A { static #next() { return ++n; } id = A.#next(); get() { return this.id; } }",
      spawn,
      rejected,
    ],
    "a registry": [
      "export const all = new Map(); export class A { get() { all.set(1, 1); } }",
      "await ask(m.A); return m.all.size;",
      rejected,
    ],
    "its own instance, a memo and a static block": [
      `export const kinds = [], memo = [];
       export class A { static { kinds.push("a"); } n = 0; get() { return ++this.n + (memo[1] ??= kinds.length); } }`,
      "return [await ask(m.A), m.kinds];",
      [2, ["a"]],
    ],
  };
  await expectOutcomes("thread", cases, top);
});

test("singletons, static counters, generators and settings in functions give the right result or fail", async () => {
  const files = {
    "node_modules/units/package.json": '{ "name": "units", "type": "module", "main": "index.js" }',
    "node_modules/units/index.js": `let size = 1; export const config = (to) => { size = to; };
      export class Meter { #zero = 0; measure = this.#of.bind(this); #of(x) { return this.#zero + x * size; } }`,
    "node_modules/lodash/index.js":
      "let idCounter = 0; exports.uniqueId = () => ++idCounter; exports.template = () => { let n = 0; return () => ++n; };",
    "node_modules/mathjs/index.js": "exports.create = () => { let n = 0; return { random: () => ++n }; };",
    "node_modules/p-limit/index.js": "module.exports = () => (work) => work();",
    "node_modules/seedrandom/index.js": "module.exports = (seed) => () => (seed += 1);",
    "node_modules/money/index.js": "exports.money = { digits: 1, set(digits) { this.digits = digits; } };",
  };
  const top = `import { config } from "units";
    import { Console } from "node:console";
    import { template } from "lodash";
    import { create } from "mathjs";
    config(10);
    const math = create({}, { randomSeed: "a" });
    const label = template("<%= _.uniqueId() %>");
    const out = new Console(process.stderr);
    class Own { static count = 0; id = Own.count++; }
    class Late { static count = 0; id = this.constructor.count++; }
    const Named = class Inner { static count = 0; id = Inner.count++; };`;
  const single = (get: string): string => `export class C { k = 1; ${get} times(x) { return x * this.k; } }`;
  const named = single("static get() { if (!C.one) C.one = new C(); return C.one; }");
  const hidden = single("static #one; static get() { return (C.#one ??= new C()); }");
  const times = "return map((x) => m.C.get().times(x));";
  const rows = "export class Row { static count = 0; id = Row.count++; }";
  const cases: Record<string, Case> = {
    "a configured singleton": [named, `m.C.get().k = 5; ${times}`, [5, 5, 10]],
    "a configured singleton in this": [
      single("static get() { return (this.one ??= new C()); }"),
      `const one = m.C.get(); one.k = 5; ${times}`,
      [5, 5, 10],
    ],
    "a singleton from an argument": [
      single("constructor(k = 1) { this.k = k; } static get(k) { return (C.one ??= new C(k)); }"),
      `m.C.get(5); ${times}`,
      [5, 5, 10],
    ],
    "a configured private singleton": [hidden, `m.C.get().k = 5; ${times}`, rejected],
    "a private singleton that the program only uses": [hidden, `m.C.get().times(1); ${times}`, [1, 1, 2]],
    "a singleton with a lazy client": [
      `export class C { static #one; static get() { return (C.#one ??= new C()); }
         times(x) { this.format ??= new Intl.NumberFormat("en"); return this.format.format(x); } }`,
      `m.C.get().times(1); ${times}`,
      ["1", "1", "2"],
    ],
    "a static counter": [rows, "return map(() => new m.Row().id);", rejected],
    "a static counter of a base": [
      `${rows} export class Sub extends Row {}`,
      "return map(() => new m.Sub().id);",
      rejected,
    ],
    "a static counter of the main module": ["", "return map(() => new Own().id);", rejected],
    "a counter in this.constructor": [
      "export class Row { static n = 0; id = ++this.constructor.n; }",
      "return map(() => new m.Row().id);",
      rejected,
    ],
    "such a counter in a method": [
      "export class Row { static n = 0; next() { return ++this.constructor.n; } }",
      "return map(() => new m.Row().next());",
      rejected,
    ],
    "such a counter in the main module": ["", "return map(() => new Late().id);", rejected],
    "a constant in this.constructor": [
      "export class Row { static n = 2; id = this.constructor.n + this.constructor.name; }",
      "return map(() => new m.Row().id);",
      ["2Row", "2Row", "2Row"],
    ],
    "a counter in the own name of a class": [
      "export const Row = class Inner { static n = 0; id = ++Inner.n; };",
      "return map(() => new m.Row().id);",
      rejected,
    ],
    "such a name in the main module": ["", "return map(() => new Named().id);", rejected],
    "a limiter of a package": [
      'import pLimit from "p-limit"; const limit = pLimit(1); export const f = (x) => limit(() => x);',
      direct,
      rejected,
    ],
    "a limiter that a module exports": [
      'import pLimit from "p-limit"; export const limit = pLimit(1);',
      "return map((x) => m.limit(() => x));",
      rejected,
    ],
    "a limiter under another name": [
      'import throttled from "p-limit"; const one = throttled(1); export const f = (x) => one(() => x);',
      direct,
      rejected,
    ],
    "a seeded generator under another name": [
      'import createRandom from "seedrandom"; const draw = createRandom(1); export const f = () => draw();',
      direct,
      rejected,
    ],
    "data from functions with similar names": [
      "const winChances = (n) => [0, n, 2 * n]; export const odds = winChances(5);",
      "const loadGroupLimits = () => ({ top: 1 }), limits = loadGroupLimits(); return map((x) => m.odds[x] + limits.top);",
      [6, 6, 11],
    ],
    "the counter of a package under another name": [
      'import { uniqueId as next } from "lodash"; export const f = () => next();',
      direct,
      rejected,
    ],
    "a tool with a seed": ["", "return map(() => math.random());", rejected],
    "a template with a counter": ["", "return map(() => label());", rejected],
    "instances that the program has numbered": [
      rows,
      "const all = [new m.Row(), new Own(), new Own()]; return map((x) => all[x].id + Number(all[0] instanceof Own));",
      [0, 0, 1],
    ],
    "a generator of ids": [
      "function* ids() { for (let i = 0; ; ) yield i++; } const all = ids(); export const f = () => all.next().value;",
      direct,
      rejected,
    ],
    "a setting behind an imported value": [
      'import { Meter } from "units"; export const meter = new Meter();',
      "return map((x) => m.meter.measure(x));",
      [10, 10, 20],
    ],
    "a setting as the result of a function": [
      'import { money } from "money"; export const init = () => money.set(2), f = () => money.digits;',
      `m.init(); ${direct}`,
      rejected,
    ],
    "a console": ["", "return map((x) => (out.error(x), x));", [1, 1, 2]],
  };
  await expectOutcomes("thread", cases, top, files);
});

test("a worker gets no data of a module that reads the environment, and must have its variables", async () => {
  const files = { "config.js": "export const config = { token: process.env.TOKEN, vat: 20 };" };
  const uses = 'import { config } from "./config.js";';
  const cases: Record<string, Case> = {
    "other data": [`${uses} const f = () => config.vat; export { f };`, direct, [20, 20, 20]],
    "a variable that the worker lacks": [`${uses} const f = () => config.token; export { f };`, direct, rejected],
    "a secret beside data that is set": [
      `${uses} export const own = { token: config.token }, f = () => own;`,
      `m.own.size = 1; ${direct}`,
      rejected,
    ],
    "an overridden default": [
      "export const own = { rows: Number(process.env.ROWS ?? 1) }, f = () => own.rows;",
      `m.own.rows = 5; ${direct}`,
      rejected,
    ],
  };
  await expectOutcomes("worker", cases, "", files);
});

test("a value of perThread follows its variables, and is disposed when it is replaced or dropped", async () => {
  const { value } = await runWithState("thread", {
    head: 'import v8 from "node:v8"; import vm from "node:vm"; v8.setFlagsFromString("--expose-gc");',
    body: `const seen = await (async () => {
        let version = 1;
        const model = perThread(
          () => ({ version, useCount: 0 }),
          (one) => void (globalThis.disposed = [...(globalThis.disposed ?? []), one.version]),
        );
        const use = () => executor.submit(async () => { const one = await model(); return [one.version, ++one.useCount]; });
        return [await use(), await use(), ((version = 2), await use())];
      })();
      for (;;) {
        vm.runInNewContext("gc")();
        await new Promise(setImmediate);
        const disposed = await executor.submit(() => Reflect.get(globalThis, "disposed"));
        if (disposed?.length === 2) return [seen.join(" "), disposed];
      }`,
  });
  expect(value).toEqual(["1,1 1,2 2,1", [1, 2]]);
});

test("a function of exportOf sees a changed variable, and a limit of the heap holds beside V8's flag", async () => {
  const { value } = await runWithState("thread", {
    "task.js": "export const token = () => process.env.TOKEN;",
    "heap.js": `import { createExecutor } from "@tutti/runtime";
      import { getHeapStatistics } from "node:v8";
      const executor = createExecutor({ threads: 1, heapBytesMax: 100 * 2 ** 20 });
      console.log(await executor.submit(() => getHeapStatistics().heap_size_limit < 200 * 2 ** 20));`,
    head: 'import { exportOf } from "@tutti/runtime"; import { execFileSync } from "node:child_process";',
    body: `const token = exportOf("./task.js", "token");
      const first = await executor.submit(token);
      process.env.TOKEN = "new";
      const args = [...process.execArgv, "--max-old-space-size=2048", "heap.js"];
      return [first, await executor.submit(token), String(execFileSync(process.execPath, args)).trim()];`,
  });
  expect(value).toEqual(["hunter2", "new", "true"]);
});
