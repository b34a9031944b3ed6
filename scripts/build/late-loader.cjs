// @ts-check
// Runs the declarations of a package at their first use. The build copies this file beside the chunk whose parts it loads.
"use strict";

/** @typedef {{ readonly v: unknown }} Reference */
/** @typedef {Readonly<Record<string, unknown>>} Exports */
/** @typedef {(late: (part: number, position?: number) => Reference, outer: readonly Reference[]) => readonly unknown[]} Factory */

/**
 * @typedef {object} Layout
 * @property {string} name The module with a factory for each part. This name follows the last factory, and the table of places follows it.
 * @property {number} nameStart
 * @property {Readonly<Record<string, readonly string[]>>} builtins The names that the parts import from slow modules of Node.js.
 * @property {readonly (() => unknown)[]} outer What only the chunk can evaluate: its imports, `import()` and `import.meta`.
 */

/** The table has the line, the first byte and the end of each factory, as numbers of this width. */
const placeDigits = 8;

/** A name from outside a part. The members with symbols let a function that uses it travel to another thread. */
class Outer {
  /** @param {() => unknown} read */
  constructor(read) {
    this.read = read;
  }

  get v() {
    return this.read();
  }

  [Symbol.for("tutti.serialize")]() {
    return { v: this.v };
  }

  /** @param {Reference} reference */
  static [Symbol.for("tutti.deserialize")](reference) {
    return reference;
  }
}

/** A name of another part. It never changes, so it becomes a plain property. */
class Late extends Outer {
  /** @override */
  get v() {
    const value = this.read();
    Object.defineProperty(this, "v", { value });
    return value;
  }
}

// The analysis of a function's effects runs only the getters of modules.
for (const { prototype } of [Outer, Late]) Object.defineProperty(prototype, "__esModule", { value: true });

/** @param {string} specifier A module of Node.js. */
function isLoaded(specifier) {
  const { moduleLoadList: loaded = [] } = /** @type {{ readonly moduleLoadList?: readonly string[] }} */ (process);
  return loaded.includes(specifier.replace("node:", "NativeModule "));
}

/** True if Node.js or a debugger uses source maps. Both know only those of whole modules. */
function needsSourceMaps() {
  if (process.sourceMapsEnabled) return true;
  // Loading `node:inspector` takes milliseconds, and only a flag or that module opens the inspector at the start.
  const flags = `${process.execArgv.join(" ")} ${process.env["NODE_OPTIONS"]}`;
  if (!flags.includes("--inspect") && !isLoaded("node:inspector")) return false;
  try {
    return process.getBuiltinModule("node:inspector").url() !== undefined;
  } catch {
    // This build of Node.js has no inspector, or `--permission` forbids it.
    return false;
  }
}

/**
 * Reads the module with the factories, and returns a function that compiles one of them. Nothing is read later, so a program does not notice
 * if its packages are replaced, or if it loses the right to read them. undefined: the module must be required as a whole.
 *
 * @param {Layout} layout
 * @returns {((part: number) => Factory) | undefined}
 */
function readFactories({ name, nameStart }) {
  try {
    const { runInThisContext } = process.getBuiltinModule("node:vm");
    // jest and the vm pools of vitest run us in a context of their own.
    if (runInThisContext("Object") !== Object || needsSourceMaps()) return undefined;
    const filename = process.getBuiltinModule("node:path").join(__dirname, name);
    const bytes = process.getBuiltinModule("node:fs").readFileSync(filename);
    // A patch or other line ends have moved the factories.
    if (bytes.toString("utf8", nameStart, nameStart + name.length) !== name) return undefined;
    const places = bytes.toString("latin1", nameStart + name.length);
    /** @type {(index: number) => number} */
    const place = (index) => Number(places.slice(index * placeDigits, (index + 1) * placeDigits));
    return (part) => {
      const text = bytes.toString("utf8", place(3 * part + 1), place(3 * part + 2));
      return runInThisContext(`(${text})`, { filename, lineOffset: place(3 * part) });
    };
  } catch {
    // We are part of a user's bundle.
    return undefined;
  }
}

/**
 * Returns a function that loads a module of Node.js at its first use. Like an import, it does not follow a test that replaces an export.
 *
 * @param {Layout["builtins"]} names
 * @param {boolean} isLate
 * @returns {(specifier: string) => Exports}
 */
function openBuiltins(names, isLate) {
  /** @type {Record<string, Exports>} */
  const copies = {};
  /** @type {(specifier: string) => Exports} */
  const copy = (specifier) => {
    const builtin = /** @type {Exports} */ (process.getBuiltinModule(specifier));
    return Object.fromEntries((names[specifier] ?? []).map((name) => [name, builtin[name]]));
  };
  for (const specifier of Object.keys(names)) if (!isLate || isLoaded(specifier)) copies[specifier] = copy(specifier);
  return (specifier) => (copies[specifier] ??= copy(specifier));
}

/** @param {Layout} layout */
exports.openFiles = (layout) => {
  const compile = readFactories(layout);
  // Bundlers follow this `require`.
  const factories = compile === undefined ? require("./late-factories.cjs").factories : [];
  const outer = layout.outer.map((read) => new Outer(read));
  /** @type {Record<number, readonly unknown[]>} */
  const loaded = {};
  /** @type {Record<number, Reference[]>} */
  const references = {};

  /** @type {(part: number, position?: number) => unknown} Returns the value of a name of a part. */
  const use = (part, position = 0) =>
    (loaded[part] ??= (compile?.(part) ?? /** @type {Factory} */ (factories[part]))(late, outer))[position];

  /** @type {(part: number, position?: number) => Reference} Returns a reference that calls `use` when it is read. */
  const late = (part, position = 0) => ((references[part] ??= [])[position] ??= new Late(() => use(part, position)));

  return { use, late, builtin: openBuiltins(layout.builtins, compile !== undefined) };
};
