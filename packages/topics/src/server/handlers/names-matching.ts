import { runInNewContext } from "node:vm";

const matchMsMax = 100;

/** Returns the names that match a pattern as a whole. undefined: the pattern is invalid, or backtracks for too long. */
export function namesMatching(names: readonly string[], pattern: string): readonly string[] | undefined {
  try {
    // Clients write RE2, which has this flag inside the pattern.
    const [, ignoresCase, source = ""] = /^(\(\?i\))?(.*)$/s.exec(pattern) ?? [];
    const expression = new RegExp(`^(?:${new RegExp(source).source})$`, ignoresCase === undefined ? "" : "i");
    const program = "names.filter((name) => expression.test(name))";
    return runInNewContext(program, { names, expression }, { timeout: matchMsMax }) as readonly string[];
  } catch {
    return undefined;
  }
}
