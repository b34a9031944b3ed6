// Vite compiles what Node.js cannot load: imports without extensions, aliases, enums, JSX. A function that imports such
// a module brings Vite's output along, and a thread runs that output if the file itself fails to load.
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { runInThisContext } from "node:vm";
import { createMutex, hasRemedy, withDetails } from "@tutti/stdx";
import type { CompiledModule, CompiledModules } from "../graph/graph.ts";
import { markedUrl } from "./vite-stacks.ts";

type Exports = Record<string, unknown>;
type Import = (specifier: string, importer: string) => Promise<unknown>;

/** The start of a module that Vite's runner has evaluated. The group has the names of its parameters. */
export const viteHead: RegExp = /^['"]use strict['"];\s*async \(([^)]*__vite_ssr_import__[^)]*)\)/;

/**
 * The exports of the compiled modules of this thread, also while they load, and the errors of those that have failed.
 */
const evaluated = new Map<string, { readonly exports: Exports; failure?: { readonly thrown: unknown } }>();

/** Graphs load one after another, so that an unfinished module is always a part of a cycle. */
const loads = createMutex();

/** True if Node.js could not find, compile or link a module. None of its code has run then. */
export function isLoadError(thrown: unknown): boolean {
  const { name, code = "" } = Object(thrown) as NodeJS.ErrnoException;
  return name === "SyntaxError" || /^ERR_.*(?:MODULE|IMPORT|PACKAGE|TYPESCRIPT|FILE_EXTENSION)/.test(code);
}

/** A test runner compiles modules for its own thread only. */
export function throwWithRemedy(thrown: unknown): never {
  const { VITEST: vitest, JEST_WORKER_ID: jest } = process.env;
  if ((vitest ?? jest) === undefined || !isLoadError(thrown)) throw thrown;
  const setting =
    vitest === undefined ? "NODE_OPTIONS=--import=tsx" : 'execArgv: ["--import=tsx"] in the test options of vitest';
  const remedy = `; if this module needs the compiler of the test runner, install tsx and set ${setting}`;
  // Node.js throws the same error at each import.
  if (!hasRemedy(thrown, "test-runner"))
    withDetails(thrown as Error, { kind: "has-remedy", remedy: "test-runner" }).message += remedy;
  throw thrown;
}

/**
 * Imports a module. Each file of its graph is loaded by Node.js if that is possible, so that it exists only once in the
 * thread.
 */
export function importCompiled(url: string, modules: CompiledModules, importNative: Import): Promise<unknown> {
  const load: Import = async (specifier, importer) => {
    const known = evaluated.get(specifier);
    if (known?.failure !== undefined) throw known.failure.thrown;
    if (known !== undefined) return known.exports;
    try {
      return await importNative(specifier, importer);
    } catch (thrown) {
      const compiled = modules[specifier];
      if (compiled === undefined || !isLoadError(thrown)) throw thrown;
      return await evaluate(specifier, compiled, load);
    }
  };
  return loads.run(() => load(url, url));
}

async function evaluate(url: string, { source, imports }: CompiledModule, load: Import): Promise<Exports> {
  const exports = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } }) as Exports;
  const state: NonNullable<ReturnType<typeof evaluated.get>> = { exports };
  evaluated.set(url, state);
  const filename = fileURLToPath(url);
  const exportName = (name: string, get: () => unknown): unknown =>
    Object.defineProperty(exports, name, { get, enumerable: true, configurable: true });
  const importOne = async (name: string): Promise<unknown> => withCommonJsNames(await load(imports[name] ?? name, url));
  const context: Readonly<Record<string, unknown>> = {
    __vite_ssr_exports__: exports,
    __vite_ssr_import_meta__: { url, filename, dirname: dirname(filename), env: process.env },
    __vite_ssr_import__: importOne,
    __vite_ssr_dynamic_import__: (name: string) => importOne(name).catch(throwWithRemedy),
    __vite_ssr_exportName__: exportName,
    __vite_ssr_exportAll__(other: Exports) {
      for (const name of Object.keys(other))
        if (name !== "default" && !(name in exports)) exportName(name, () => other[name]);
    },
    __filename: filename,
    __dirname: dirname(filename),
    require: createRequire(url),
  };
  const parameters = viteHead.exec(source)?.[1]?.split(",") ?? [];
  try {
    const run = runInThisContext(source, { filename: markedUrl(url) }) as (...values: unknown[]) => Promise<void>;
    await run(...parameters.map((name) => context[name.trim()]));
  } catch (thrown) {
    state.failure = { thrown };
    throw thrown;
  }
  return exports;
}

/** Vitest offers all properties of a CommonJS module as exports. Node.js offers only those that it sees in the text. */
function withCommonJsNames(namespace: unknown): unknown {
  const exports = (namespace as Exports)["module.exports"];
  return Object(exports) === exports ? { ...(namespace as Exports), ...(exports as Exports) } : namespace;
}
