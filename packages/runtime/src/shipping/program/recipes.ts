// A thread cannot import the main module, but it can run single statements of it, each once. A recipe holds those
// statements as a function, which is sent like any other.
import { randomUUID } from "node:crypto";
import type { AnyNode } from "acorn";
import type { AnyFunction } from "../../core/job.ts";
import { overrideInternals, type LiveScope } from "../closure/graph/inspector-session.ts";
import type { ScriptFacts } from "../closure/modules/module-imports.ts";
import { contains, mentionsWithin, parentOf, type Variable } from "../closure/syntax/mentions.ts";
import { unlessFailing } from "../project/project-paths.ts";
import type { ThreadValues } from "../state/thread-values.ts";

/** A value that each thread creates once. `json`: the value must have this JSON. Detached jobs store recipes. */
export type Recipe = readonly [key: string, create: AnyFunction, json?: string | undefined];

/** Returns the value of a recipe in this thread. This function is sent as text, so it uses no import. */
export const followRecipe = ([key, create, json]: Recipe): unknown => {
  const values = ((globalThis as Record<symbol, Map<string, unknown>>)[Symbol.for("tutti.ownValues")] ??= new Map());
  // A standing worker ends such a thread after the driver, because the value may hold a connection.
  if (!values.has(key))
    (Reflect.get(globalThis, Symbol.for("tutti.threadValues")) as ThreadValues | undefined)?.onCreate?.();
  const value = values.has(key) ? values.get(key) : create();
  if (json !== undefined && JSON.stringify(value) !== json) {
    const message = `[cannot-travel] ${key.slice(40)} has another value on a thread than in the driver; capture its content as plain data`;
    throw Object.assign(new Error(message), { name: "RuntimeError", code: "cannot-travel" });
  }
  return values.set(key, value).get(key);
};

/** The holder of the hook that revives a recipe. */
export const recipeReader: object = { [Symbol.for("tutti.deserialize")]: followRecipe };

/** Returns a key that no other driver has. The hash of a detached job ignores the random part of this form. */
export function newRecipeKey(name: string): string {
  return `shared_${randomUUID().replaceAll("-", "")} ${name}`;
}

/** The top-level code that a function repeats. */
export interface Repetition {
  readonly script: ScriptFacts;
  /** The variables that V8 has kept. The others are declared again. */
  readonly scopes: readonly LiveScope[];
  /** Declarators and expression statements. */
  readonly statements: readonly AnyNode[];
  /** The name whose value the function returns. */
  readonly result?: string;
  /** Returns the statements that prepare a variable which is declared again. undefined: it cannot be repeated. */
  readonly preparationsOf: (variable: Variable) => readonly AnyNode[] | undefined;
}

/** Returns a function that runs some statements, and passes for one of their file. undefined: there is none. */
export function compileRepetition(repetition: Repetition): AnyFunction | undefined {
  const { script, scopes, statements, result = "", preparationsOf } = repetition;
  const isKept = (name: string): boolean =>
    scopes.some(({ description, object }) => description !== "Global" && Object.hasOwn(object, name));
  const nodes = new Set(statements);
  for (const node of nodes) {
    for (const { variable } of mentionsWithin(script.names(), node)) {
      const { name, scope, declaration } = variable;
      if (scope !== undefined || declaration === undefined || script.bindings.has(name) || isKept(name)) continue;
      const preparations = preparationsOf(variable);
      if (preparations === undefined) return undefined;
      for (const one of [declaration, ...preparations]) nodes.add(one);
    }
  }
  const texts = [...nodes]
    .filter((node) => ![...nodes].some((other) => other !== node && contains(other, node)))
    .sort((a, b) => a.start - b.start)
    .map(
      (node) =>
        `${parentOf(node)?.type === "VariableDeclaration" ? "const " : ""}${script.source.slice(node.start, node.end)};`,
    );
  const create = compileFunction(`() => { ${texts.join(" ")} return ${result}; }`);
  const location = { line: 0, column: 0 };
  if (create !== undefined) overrideInternals(create, { scriptId: script.id, location, scopes, bound: undefined });
  return create;
}

/** undefined: the text needs a module, as `import.meta` does, or the process forbids code generation. */
export function compileFunction(text: string): AnyFunction | undefined {
  // oxlint-disable-next-line no-eval -- the text is the program's own, and this only compiles it
  return unlessFailing(() => (0, eval)(text) as AnyFunction);
}
