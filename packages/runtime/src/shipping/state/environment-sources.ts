// Finds the environment variables that the data of a module comes from.
import { isBuiltin } from "node:module";
import type { ModuleReference } from "../closure/graph/graph.ts";
import { anyImport, codeBehind, filesBehind } from "../project/files-behind.ts";
import { moduleFileOf } from "../project/module-file-of.ts";
import { assignmentsIn } from "./module-assignments.ts";
import { variablesNamedIn } from "./variable-uses.ts";

/** Variables that describe the machine, and so are meant to differ. */
export const ofMachine: RegExp = /^(?:HOME|HOSTNAME|PATH|PWD|TE?MP|TMPDIR|USER|TUTTI_\w+)$/;

/** Variables that terminals and test runners set, or that only choose what is logged. */
const ofTools = /^(?:NODE_\w+|DEBUG|\w*LOG_LEVEL|CI|TERM|(?:NO|FORCE)_COLOR|(?:VITEST|JEST|npm)\w*)$/;

/** True if the driver has a variable, so that a worker must have it, too. */
export function isNeeded(name: string): boolean {
  return Object.hasOwn(process.env, name) && !ofMachine.test(name) && !ofTools.test(name);
}

/** Returns the variables that a value may come from. `keys`: the names on the way to it from the top of `file`. */
export function sourcesOf(file: string, keys: readonly string[]): readonly string[] {
  const modules = [...filesBehind(file)].map(assignmentsIn);
  const valuesOf = (name: string): readonly string[] => modules.flatMap(({ values }) => values.get(name) ?? []);
  const sources = new Set<string>();
  const texts = new Set<string>();
  // The last name with an assignment tells most, such as `port` in `config.db.port`.
  const follow = (names: readonly string[]): void => {
    const name = names.findLast((one) => valuesOf(one).length > 0 || isUpperCase(one));
    if (name !== undefined && isUpperCase(name)) sources.add(name);
    for (const text of name === undefined ? [] : valuesOf(name)) texts.add(text);
  };
  follow(keys);
  for (const text of texts) {
    for (const name of variablesNamedIn(text)) sources.add(name);
    for (const [chain] of text.matchAll(/[A-Za-z_$][\w$]*(?:\??\.[\w$]+)*/g)) follow(chain.split(/\??\./));
  }
  return [...sources];
}

function isUpperCase(name: string): boolean {
  return /^[A-Z][A-Z\d_]+$/.test(name);
}

/** Any other import may lead to code that reads the environment and is not analyzed, such as an installed package. */
const ignoresEnv =
  /^(?:node:)?(?:buffer|crypto|events|fs|fs\/promises|querystring|string_decoder|timers\/promises|url|zlib)$/;

/** False if the text of a module proves that its functions do not read `process.env`. */
export function mayReadEnvironment(module: ModuleReference): boolean {
  const file = moduleFileOf(module);
  if (file === undefined) return !ignoresEnv.test(module.specifier);
  const code = codeBehind(file);
  const isOpaque = (specifier: string): boolean =>
    isBuiltin(specifier) ? !ignoresEnv.test(specifier) : !/^(?:\.|@tutti\/runtime$)/.test(specifier);
  return (
    /\benv\b|\b(?:import|require)\((?!["'])/.test(code) ||
    [...code.matchAll(anyImport)].some(([, , name]) => isOpaque(name!))
  );
}
