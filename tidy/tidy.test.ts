import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";
import { describe, expect, test } from "vitest";
import { filesThatMatchMessages, messageMatchesIn } from "./message-matches.ts";
import { findingsIn } from "./rules.ts";

const root = path.resolve(import.meta.dirname, "..");
const sources = globSync(
  ["packages/*/src/**/*.ts", "examples/*/src/**/*.ts", "scripts/!(test|node)/*.ts", "e2e/*/*.ts", "tidy/*.ts"],
  {
    cwd: root,
  },
);

/** True for code that a tool writes. */
const isGenerated = (file: string): boolean => file.startsWith("packages/spark-wire/src/");

test("every source file is tidy", () => {
  const findings = sources
    .filter((file) => !file.startsWith("tidy/") && !isGenerated(file))
    .flatMap((file) =>
      findingsIn(file, readFileSync(path.join(root, file), "utf8")).map(
        ({ rule, line, message }) => `${file}:${line} [${rule}] ${message}`,
      ),
    );
  expect(sources.length).toBeGreaterThan(20);
  expect(findings).toEqual([]);
});

test("each file that may match messages does so", () => {
  const matches = (file: string): boolean => {
    const text = readFileSync(path.join(root, "packages", file), "utf8");
    return messageMatchesIn(ts.createSourceFile(file, text, ts.ScriptTarget.ESNext, true)).length > 0;
  };
  expect(filesThatMatchMessages.filter((file) => !matches(file))).toEqual([]);
});

describe("tidy finds", () => {
  const pure = "packages/consensus/src/core/step.ts";
  const edge = "packages/consensus/src/node/disk.ts";
  const planted: readonly (readonly [what: string, file: string, text: string, rule: string])[] = [
    ["a clock in a pure folder", pure, "export const at = Date.now();", "purity"],
    ["a date of this moment in a pure folder", pure, "export const at = new Date();", "purity"],
    ["chance in a pure folder", pure, "export const dice = (): number => Math.random();", "purity"],
    ["a timer in a pure folder", pure, "setTimeout(() => 1, 2);", "purity"],
    ["a promise in a pure folder", pure, "export async function f(): Promise<void> {}", "purity"],
    ["an export of everything", edge, 'export * from "./a.ts";', "exports"],
    ["a default export", edge, "export default 1;", "exports"],
    ["state that hangs on a signal", "packages/dataset/src/a.ts", "new WeakMap<AbortSignal, number>();", "scope"],
    ["a set of errors", "packages/connectors/src/a.ts", "new WeakSet<Error>();", "scope"],
    ["an exported weak map", edge, "export const a: WeakMap<object, number> = new WeakMap();", "scope"],
    ["an exported weak set", edge, "export const a = new WeakSet<object>();", "scope"],
    ["a new asynchronous storage", "packages/dataset/src/a.ts", "new AsyncLocalStorage();", "scope"],
    ["a reader that lists by itself", "packages/dataset/src/rdd/a.ts", "place.files.list(name);", "scope"],
    ["a warning without a code", edge, 'process.emitWarning("a");', "scope"],
    ["a deadline of its own", edge, "setTimeout(end, options.timeoutMs);", "scope"],
    ["a declaration that Node.js 22 cannot parse", edge, "using a = b();", "syntax"],
    ["the same, awaited", edge, "await using a = b();", "syntax"],
    ["a class that is an emitter", edge, "class A extends EventEmitter {}", "syntax"],
    ["two declarations in one", edge, "const [a, b] = [1, 2];", "packed"],
    ["a spread that only saves lines", edge, "const a = { ...{ b: 1 }, c: 2 };", "packed"],
    ["a pattern on a message", edge, "/denied/.test(thrown.message);", "messages"],
    ["a search in an error as a string", edge, 'String(thrown).includes("denied");', "messages"],
    ["a search in a copy of a message", edge, 'const text = messageOf(a).trim(); text.startsWith("b");', "messages"],
    ["a search in a renamed message", edge, 'const { message: why } = a; why?.endsWith("b");', "messages"],
    ["a comparison of a message", edge, 'error.plainMessage === "denied";', "messages"],
    ["a part that is cut out of a message", edge, 'error.message.replace(/^stage /, "");', "messages"],
    ["a file name that says nothing", "packages/coord/src/utils.ts", "", "file-name"],
    ["a file name in another case", "packages/coord/src/someThing.ts", "", "file-name"],
    ["work left for later without a number", edge, "// TODO: more", "words"],
    ["a comment that is too wide", edge, `// ${"word ".repeat(24)}`, "width"],
    ["an apology", edge, "// FIXME", "words"],
    ["a comment that hides its subject", edge, "/** What the server knows. */", "words"],
    ["a long comment that hides its subject", edge, "/**\n * Whether it is open.\n */", "words"],
  ];
  test.each(planted)("%s", (_, file, text, rule) => {
    expect(findingsIn(file, text).map((finding) => finding.rule)).toContain(rule);
  });

  test("nothing where the words stand in comments and texts only", () => {
    expect(findingsIn(pure, '// Never calls Date.now().\nexport const text = "await setTimeout";')).toEqual([]);
    expect(findingsIn(edge, "export const at = Date.now();")).toEqual([]);
  });
});
