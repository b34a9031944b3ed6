import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { memberPrograms } from "./member-examples.ts";
import { oneLineExamples, programOf } from "./one-line-examples.ts";

/** A program that a document or doc comments show. */
export interface DocumentProgram {
  /** Its place in the documents. */
  readonly title: string;
  readonly code: string;
  /** False for "```ts no-run", which is only compiled. */
  readonly isRun: boolean;
  /** The first lines of its output, with the code that prints each. */
  readonly expected: readonly { readonly source: string; readonly printed: string }[];
}

const allDocuments = [
  "*.md",
  "packages/*/README.md",
  // Release 0.2.0 has `contributing` in place of `internals`.
  "docs/{*,{guide,how-to,reference,internals,contributing}/**/*}.md",
  "examples/*/README.md",
  "packages/*/src/**/*.ts",
];

/**
 * Returns the programs in the documents of a tree. Examples of one line become one program, and so do those of the members of an
 * interface. Throws if a pattern matches no file, or if there is no program.
 */
export function documentPrograms(tree: string, patterns: readonly string[] = allDocuments): readonly DocumentProgram[] {
  const documents = patterns.flatMap((pattern) => {
    const found = globSync(pattern, { cwd: tree, exclude: (name) => name === "node_modules" });
    if (found.length === 0) throw new Error(`no document matches ${pattern}`);
    return found.map((file) => path.relative(tree, path.resolve(tree, file)).replaceAll(path.sep, "/"));
  });
  const texts = new Map(documents.sort().map((one) => [one, readFileSync(path.join(tree, one), "utf8")]));
  const programs = [...texts].flatMap(([document, text]) => blocksOf(document, text));
  const sources = [...texts].filter(([document]) => document.endsWith(".ts"));
  for (const { documents: files, code } of sources.length === 0 ? [] : memberPrograms(tree)) {
    if (files.some((file) => texts.has(file)))
      programs.push({ title: `the members in ${files[0]}`, code, isRun: true, expected: [] });
  }
  const oneLine = sources.flatMap(([document, text]) => oneLineExamples(document, text));
  if (oneLine.length > 0) {
    const expected = oneLine.map(({ from, expression, printed }) => ({ source: `${from}: ${expression}`, printed }));
    programs.push({ title: "the examples of one line", code: programOf(oneLine), isRun: true, expected });
  }
  if (programs.length === 0) throw new Error(`there is no program in ${patterns.join(", ")}`);
  return programs;
}

/** True for the programs that a new user copies first. */
export function isFirstExample({ title }: DocumentProgram): boolean {
  return /^(?:README|docs\/index|docs\/guide\/start)\.md,|^(?:packages\/\w+\/README|docs\/(?:guide|how-to|reference)\/[\w/-]+)\.md, example 1$/.test(
    title,
  );
}

/** Returns the lines that a program's comments `// => value` announce. */
export function expectedOf(code: string): DocumentProgram["expected"] {
  return [...code.matchAll(/^.*?\/\/ => (.*)$/gm)].map(([source, printed = ""]) => ({ source, printed }));
}

function withoutInternal(comment: string): string {
  return /\* @internal\b/.test(comment) ? "" : comment;
}

function blocksOf(document: string, text: string): DocumentProgram[] {
  // Users neither see such comments, nor can they import what the comments describe.
  const shown = document.endsWith(".ts") ? text.replaceAll(/\/\*\*[\s\S]*?\*\//g, withoutInternal) : text;
  const blocks = shown.matchAll(/^([ \t]*\*?[ \t]*)```ts( no-run)?\n([\s\S]*?)^\1```/gm);
  return [...blocks].map(([, indent = "", mark, body = ""], index) => {
    const code = indent.includes("*") ? body.replaceAll(/^[ \t]*\* ?/gm, "") : body;
    return { title: `${document}, example ${index + 1}`, code, isRun: mark === undefined, expected: expectedOf(code) };
  });
}
