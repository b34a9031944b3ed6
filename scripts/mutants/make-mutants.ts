import { globSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Instrumenter } from "@stryker-mutator/instrumenter";
import ts from "typescript";
import { createRefusal } from "./compiler.ts";

/** One small change of the sources that a programmer could make by mistake. */
export interface Mutant {
  readonly id: string;
  /** Relative to the root of the repository. */
  readonly file: string;
  readonly url: string;
  readonly line: number;
  /** The source text, and the text that replaces it. */
  readonly original: string;
  readonly replacement: string;
  /** The complete source line, which identifies the mutant. */
  readonly context: string;
  /** True outside of functions and classes. Such code runs only once, when its module loads. */
  readonly isAtTopLevel: () => boolean;
  /** Returns the text of the file with this change alone. */
  readonly text: () => string;
  /** True if TypeScript refuses the change, so that a programmer would notice it at once. */
  readonly isRefused: () => boolean;
}

/** Source texts by URL. */
export type Texts = Readonly<Record<string, string>>;

export interface MadeMutants {
  readonly mutants: readonly Mutant[];
  /** Returns the unchanged code of these mutants' files, which calls the global `reachMutants` at each of them. */
  readonly probedTexts: (mutants: readonly Mutant[]) => Texts;
}

const folder = new URL("../../", import.meta.url);

type Logger = ConstructorParameters<typeof Instrumenter>[0];

const silent: Logger = {
  isTraceEnabled: () => false,
  isDebugEnabled: () => false,
  isInfoEnabled: () => false,
  isWarnEnabled: () => false,
  isErrorEnabled: () => false,
  isFatalEnabled: () => false,
  trace: () => undefined,
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  fatal: () => undefined,
};

/**
 * Creates the mutants of the files that match patterns. Strings stay unchanged, because they are names that the
 * compiler checks, or messages. Assertions stay unchanged too.
 */
export async function makeMutants(patterns: readonly string[]): Promise<MadeMutants> {
  const names = globSync(patterns, { cwd: folder }).toSorted();
  const files = names.map((name) => ({ name, mutate: true, content: readFileSync(new URL(name, folder), "utf8") }));
  const contents = new Map(files.map(({ name, content }) => [name, content]));
  const assertions = new Map(files.map(({ name, content }) => [name, assertionsIn(content)]));
  const options = { plugins: [], excludedMutations: ["StringLiteral"], ignorers: [] };
  const made = await new Instrumenter(silent).instrument(files, options);
  const refuses = createRefusal(names.map((name) => fileURLToPath(new URL(name, folder))));
  const mutants = made.mutants.flatMap(({ id, fileName: file, location, mutatorName: operator, replacement }) => {
    const text = contents.get(file) ?? "";
    const start = offsetOf(text, location.start);
    const end = offsetOf(text, location.end);
    // The list also contains excluded mutants, which are not in the text.
    if (options.excludedMutations.includes(operator)) return [];
    if (assertions.get(file)?.some((range) => range.pos <= start && end <= range.end) === true) return [];
    const { line } = location.start;
    const context = text.split("\n")[line]?.trim() ?? "";
    // Without parentheses, a changed operator could take other operands.
    const inserted = operator === "LogicalOperator" ? `(${replacement})` : replacement;
    const mutated = (): string => text.slice(0, start) + inserted + text.slice(end);
    const url = new URL(file, folder).href;
    const isRefused = (): boolean => refuses(fileURLToPath(url), mutated());
    const isAtTopLevel = (): boolean => !isInFunction(text, { pos: start, end });
    const original = text.slice(start, end);
    return [{ id, file, url, line: line + 1, original, replacement, context, text: mutated, isAtTopLevel, isRefused }];
  });
  const instrumented = new Map(made.files.map(({ name, content }) => [new URL(name, folder).href, content]));
  const probedTexts = (chosen: readonly Mutant[]): Texts => {
    const ids = new Set(chosen.map(({ id }) => id));
    const urls = [...new Set(chosen.map(({ url }) => url))];
    return Object.fromEntries(urls.map((url) => [url, withProbes(instrumented.get(url) ?? "", ids)]));
  };
  return { mutants, probedTexts };
}

/**
 * Replaces Stryker's switches by calls of a global, which also works in a function that is sent away. Other mutants get
 * no call, because thousands of them would take longer than the code itself.
 */
function withProbes(text: string, ids: ReadonlySet<string>): string {
  return text
    .replaceAll(/\bstryMutAct_9fa48\("\d+"\)/g, "false")
    .replaceAll(/\bstryCov_9fa48\(("\d+"(?:, "\d+")*)\)/g, (_counted, list: string) => {
      const kept = list.split(", ").filter((id) => ids.has(id.slice(1, -1)));
      return kept.length === 0 ? "0" : `globalThis.reachMutants?.(${kept.join(", ")})`;
    });
}

/** Describes a mutant in one line. */
export function describeMutant({ file, line, original, replacement }: Mutant): string {
  return `${file}:${line} ${shortened(original)} => ${shortened(replacement)}`;
}

export function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, " ");
  return line.length > 90 ? `${line.slice(0, 60)} … ${line.slice(-25)}` : line;
}

/**
 * Finds the assertions. They never fail, so no run can detect a weaker one, and detecting a wrong one would prove
 * nothing.
 */
function assertionsIn(text: string): readonly ts.TextRange[] {
  const found: ts.TextRange[] = [];
  const visit = (node: ts.Node): void => {
    const isAssertion = ts.isCallExpression(node)
      ? node.expression.getText() === "assert"
      : ts.isFunctionDeclaration(node) && node.name?.text === "assertFollows";
    if (isAssertion) found.push({ pos: node.getStart(), end: node.end + 1 });
    else ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile("", text, ts.ScriptTarget.ESNext, true));
  return found;
}

function isInFunction(text: string, { pos, end }: ts.TextRange): boolean {
  const encloses = (node: ts.Node): boolean =>
    node.getStart() <= pos &&
    end <= node.end &&
    (((ts.isFunctionLike(node) || ts.isClassLike(node)) && node.getStart() < pos) ||
      ts.forEachChild(node, encloses) === true);
  return encloses(ts.createSourceFile("", text, ts.ScriptTarget.ESNext, true));
}

function offsetOf(text: string, { line, column }: { readonly line: number; readonly column: number }): number {
  let start = 0;
  for (let passed = 0; passed < line; passed += 1) start = text.indexOf("\n", start) + 1;
  return start + column;
}
