import path from "node:path";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { callSite } from "../../src/base/call-site.ts";

/** Returns a function of a script with this file name that calls `run`. */
function callerIn(filename: string, source: string, run: () => string | undefined): () => string | undefined {
  return (runInThisContext(source, { filename }) as (one: typeof run) => typeof run)(run);
}

test.each([
  ["a named", "(run) => function named() {\nreturn run(); }"],
  ["an anonymous", "(run) => () => {\nreturn run(); }"],
])("the call site is %s function outside of the package, also if paths have spaces and parentheses", (_, source) => {
  const inner = callerIn(path.join(import.meta.dirname, "../../src/my files (x86)/own.cjs"), source, callSite);
  const program = path.resolve("/my app (x86)/main.cjs");
  expect(callerIn(program, source, inner)()).toBe(`${program}:2:8`);
});
