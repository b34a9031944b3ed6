// Finds the statements with which the project configures a package, such as `Decimal.set(…)`. A thread repeats
// those of the files that it does not import.
import { isBuiltin } from "node:module";
import type { AnyNode } from "acorn";
import type { ImportBinding, ScriptFacts } from "../closure/modules/module-imports.ts";
import { ancestorsOf, isDiscarded, parentOf, type Mention } from "../closure/syntax/mentions.ts";
import { childrenOf } from "../closure/syntax/syntax-scope.ts";
import { fileOf } from "../project/project-paths.ts";
import { deferringAround, isRunLater, resultSitesOf } from "./accesses.ts";
import { importedFileOf, packageNameOf, projectTexts, scriptOfFile, scriptsWith } from "./project-scripts.ts";

export interface Setting {
  readonly script: ScriptFacts;
  readonly file: string;
  readonly packageName: string;
  /** The call or the assignment. */
  readonly node: AnyNode;
  /** The top-level statement that always runs it before the first call. undefined: there is none. */
  readonly statement: AnyNode | undefined;
  /** True if a function runs it, so that an import of its file does not. */
  readonly isInFunction: boolean;
}

export const settingCall: RegExp =
  /^(?:set(?:[A-Z]\w*)?|extend|use|register\w*|config(?:ure)?|(?:update)?[lL]ocale|mixin|seed|add[A-Z]\w*)$/;

/** Their `set` and `extend` change an argument, or they configure only the test runner. */
const withoutSettings = /^(?:@tutti\/.*|@jest\/.*|lodash(?:-es)?|ramda|underscore|vitest)$/;

/** By the list of scripts, which changes when a module loads. */
const known = new WeakMap<object, Map<string, readonly Setting[]>>();

/** Returns the settings of the packages behind some specifiers. */
export function settingsOf(specifiers: Iterable<string>): readonly Setting[] {
  return configurableOf(specifiers).flatMap((name) => {
    const texts = projectTexts();
    const byName = known.get(texts) ?? known.set(texts, new Map()).get(texts)!;
    if (!byName.has(name))
      byName.set(
        name,
        scriptsWith(name).flatMap((script) => settingsIn(script, name)),
      );
    return byName.get(name)!;
  });
}

/** Returns the names of the packages behind some specifiers, without those that have no settings. */
export function configurableOf(specifiers: Iterable<string>): readonly string[] {
  const names = new Set([...specifiers].filter((one) => !isBuiltin(one)).map(packageNameOf));
  return [...names].filter((name) => !withoutSettings.test(name) && /^[@\w][^:]*$/.test(name));
}

/** Returns the mentions of a package's imports in a script for which `isWanted` is true. */
function mentionsOfPackage(script: ScriptFacts, packageName: string, isWanted: typeof isSetting): Mention[] {
  return [...script.bindings].flatMap(([local, binding]) => {
    if (packageNameOf(binding.specifier) !== packageName || importedFileOf(binding, script) !== undefined) return [];
    const { mentions = [] } = script.names().outer.get(local) ?? {};
    return mentions.filter((one) => isWanted(one, binding, script));
  });
}

/** True if a file calls a package without using the result while it loads, or assigns to a part of the package. */
export function hasEffectOn(file: string, specifier: string): boolean {
  const script = scriptOfFile(file);
  const isEffect = ({ whole }: Mention): boolean => {
    const node = parentOf(whole);
    return node !== undefined && isDiscarded(node) && deferringAround(node).length === 0;
  };
  return script !== undefined && mentionsOfPackage(script, packageNameOf(specifier), isEffect).length > 0;
}

function settingsIn(script: ScriptFacts, packageName: string): readonly Setting[] {
  return [...bareImportsIn(script, packageName), ...callsIn(script, packageName)];
}

/** Returns statements such as `import "dayjs/locale/de.js"`, which a thread cannot repeat. */
function bareImportsIn(script: ScriptFacts, packageName: string): readonly Setting[] {
  return script.statements().flatMap((node) => {
    const start = script.source.slice(node.start, Math.min(node.end, node.start + 500));
    const [, specifier] =
      /^(?:import\s*|require\(|await __vite_ssr_import__\()["']([^"']+)["']\)?;?$/.exec(start) ?? [];
    if (specifier === undefined || packageNameOf(specifier) !== packageName) return [];
    return { script, file: fileOf(script.url)!, packageName, node, statement: undefined, isInFunction: false };
  });
}

function callsIn(script: ScriptFacts, packageName: string): readonly Setting[] {
  return mentionsOfPackage(script, packageName, isSetting)
    .sort((a, b) => a.node.start - b.node.start)
    .flatMap(({ whole, method }): Setting[] => {
      const node = parentOf(whole)!;
      // Each thread would draw the same numbers after a seed.
      const isInFunction =
        method === "seed" || (deferringAround(node).length > 0 && isRunLater({ script, node }, script));
      const top = ancestorsOf(node).at(-1)!;
      const statement = !isInFunction && parentOf(node) === top && isBeforeAwait(script, top) ? top : undefined;
      return [{ script, file: fileOf(script.url)!, packageName, node, statement, isInFunction }];
    });
}

function isSetting({ kind, whole, path, method }: Mention, binding: ImportBinding, script: ScriptFacts): boolean {
  const node = parentOf(whole);
  const mayBeSetting =
    kind === "assign" ? path.length > 0 : kind === "call" && settingCall.test(method ?? binding.name ?? "");
  if (node === undefined || !mayBeSetting) return false;
  if (isDiscarded(node)) return true;
  // `const init = () => Decimal.set(…)` returns a value, but none of its callers uses it.
  const results = resultSitesOf({ script, node });
  return results.length > 0 && results.every((one) => isDiscarded(one.node));
}

/** True for a top-level statement that no `await` precedes. A later one may not have run when a call starts. */
export function isBeforeAwait(script: ScriptFacts, statement: AnyNode): boolean {
  const awaits = (node: AnyNode): boolean =>
    !("params" in node) && (node.type === "AwaitExpression" || childrenOf(node).some(awaits));
  // Vite turns each import into an `await`.
  const isImport = ({ start }: AnyNode): boolean =>
    /^(?:const __vi\w+ = )?await __vi/.test(script.source.slice(start, start + 60));
  const earlier = script.statements().filter(({ start }) => start < statement.start);
  return parentOf(statement) === undefined && !earlier.some((one) => !isImport(one) && awaits(one));
}
