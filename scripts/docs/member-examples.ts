// Examples of the members of an interface: statements on the lines after `@example`. They continue the "```ts setup" block in the comment
// of the interface. A line `expression; // => value` compares the value. All examples of an interface run as one program.
import { globSync, readFileSync } from "node:fs";
import path from "node:path";

const placeholder = "// Each example continues here.";

/** Files with the members that an interface inherits, by the file that has its setup. */
const inherited: Readonly<Record<string, readonly string[]>> = {
  "packages/dataset/src/frame/data-frame.ts": ["frame-transformations.ts", "frame-results.ts"],
  "packages/dataset/src/rdd/api/rdd.ts": ["transformations.ts", "pair-transformations.ts", "actions.ts"],
  "packages/runtime/src/executor/executor.ts": ["../calls/submitter.ts"],
};

/** A program that runs the examples of one interface, and exits with 1 if a result differs. */
export interface MemberProgram {
  /** The file with the setup, and those with inherited members. */
  readonly documents: readonly string[];
  readonly code: string;
}

interface MemberExample {
  /** File and line of the first statement. */
  readonly document: string;
  readonly line: number;
  readonly lines: readonly string[];
}

/** Returns one program for each setup. Throws for an example that no program would run. */
export function memberPrograms(root: string): MemberProgram[] {
  const texts = new Map(
    globSync("packages/*/src/**/*.ts", { cwd: root }).map((file) => [
      file,
      readFileSync(path.join(root, file), "utf8"),
    ]),
  );
  const programs = [...texts].flatMap(([document, text]) => {
    const setup = /^ \* ```ts setup\n([\s\S]*?)^ \* ```/m.exec(text)?.[1];
    if (setup === undefined) return [];
    const others = (inherited[document] ?? []).map((file) => path.join(path.dirname(document), file));
    const documents = [document, ...others];
    const examples = documents.flatMap((file) => examplesOf(file, texts.get(file) ?? ""));
    return [{ documents, code: programOf(withoutStars(setup), examples) }];
  });
  for (const [document, text] of texts) {
    if (examplesOf(document, text).length > 0 && !programs.some(({ documents }) => documents.includes(document)))
      throw new Error(`${document} has examples without a setup: add one, or list the file in member-examples.ts`);
  }
  return programs;
}

function withoutStars(comment: string): string[] {
  return comment
    .trimEnd()
    .split("\n")
    .map((line) => line.replace(/^\s*\* ?/, ""));
}

function examplesOf(document: string, text: string): MemberExample[] {
  return [...text.matchAll(/^ *\* @example\n(?! *\* ```)((?: *\*(?!\/| @).*\n)+)/gm)].map(
    ({ index, 1: body = "" }) => ({
      document,
      line: text.slice(0, index).split("\n").length + 1,
      lines: withoutStars(body),
    }),
  );
}

/** The setup is compiled once, and runs again for each example, so that no example depends on another. */
function programOf(setup: readonly string[], examples: readonly MemberExample[]): string {
  const cases = examples.map((example, index) => `case ${index}: {\n${statementsOf(example)}\nbreak;\n}`);
  const isImport = (line: string): boolean => line.startsWith("import ");
  const body = setup.filter((line) => !isImport(line)).join("\n");
  if (!body.includes(placeholder)) throw new Error(`a setup must have the line "${placeholder}"`);
  return `${setup.filter(isImport).join("\n")}
import { showValue } from "./show-value.ts";
function compare(place: string, expected: string, value: unknown): void {
  if (showValue(value) === expected) return;
  console.error(\`\${place}: expected \${expected}, got \${showValue(value)}\`);
  process.exitCode = 1;
}
for (const [exampleIndex, place] of ${JSON.stringify(examples.map(({ document, line }) => `${document}:${line}`))}.entries()) {
${body.replace(
  placeholder,
  () => `try {
switch (exampleIndex) {
${cases.join("\n")}
}
} catch (thrown) {
  console.error(\`\${place}: \${String(thrown)}\`);
  process.exitCode = 1;
}`,
)}
}
`;
}

function statementsOf({ document, line, lines }: MemberExample): string {
  const statements = lines.map((statement, index) => {
    // A long result stands on the line after its expression.
    const next = lines[index + 1] ?? "";
    const whole = next.startsWith("// => ") ? `${statement} ${next}` : statement;
    const [, expression, expected] = /^(.+); \/\/ => (.*)$/.exec(whole) ?? [];
    if (expression === undefined) return statement;
    return `compare("${document}:${line + index}", ${JSON.stringify(expected)}, ${expression});`;
  });
  const results = lines.filter((one) => one.includes("// => ")).length;
  if (results === 0 || results !== statements.filter((one) => one.startsWith("compare(")).length)
    throw new Error(`${document}:${line}: an example must show its results as \`expression; // => value\``);
  return statements.join("\n");
}
