import { readFileSync } from "node:fs";
import { collectWarnings } from "./collect-warnings.ts";

/** Calls a public function with valid arguments, and with `unknown` spread into its options. */
export type CallWithOptions = (unknown: object) => unknown;

/** A parameter that is named or typed as options, is destructured, or is an object literal with an optional field. */
const optionsParameter =
  /[(,] ?(?:\w*[oO]ptions\??: |\{ [^()]*\}\??: |\w+\??: (?:\w+<)?\w*Options\b|\w+\??: \{ [^()]*\?: )/;

/** Returns the functions in `api/<packageName>.md` that take options, as `openTopics` or `Topic.read`. */
export function functionsWithOptions(packageName: string): string[] {
  const report = readFileSync(new URL(`../../../api/${packageName}.md`, import.meta.url), "utf8");
  const found = new Set<string>();
  let owner = "";
  for (const line of report.split("\n")) {
    owner = /^(?:interface|class) (\w+)/.exec(line)?.[1] ?? owner;
    const [, indent, name, type = ""] = /^(?:function |const |(  )(?:readonly )?)(\w+)\??: (.*)/.exec(line) ?? [];
    if (optionsParameter.test(type)) found.add(indent === undefined ? name! : `${owner}.${name}`);
  }
  return [...found];
}

/**
 * Calls each function of a package that takes options, with one that it does not have. Returns a line for each function
 * that does not report it in exactly one warning or error, or that `calls` lacks.
 * `implementedByUsers` names members that Tutti calls and does not implement.
 */
export async function uncheckedOptions(
  packageName: string,
  calls: Readonly<Record<string, CallWithOptions>>,
  implementedByUsers: readonly string[] = [],
): Promise<string[]> {
  const names = functionsWithOptions(packageName).filter((name) => !implementedByUsers.includes(name));
  const problems = names
    .filter((name) => !Object.hasOwn(calls, name))
    .map((name) => `${name}: has no call in this test`);
  for (const [index, [name, call]] of Object.entries(calls).entries()) {
    const option = `unknown${index}Of${packageName}`;
    const errors: string[] = [];
    const warnings = await collectWarnings(async () => {
      try {
        await call({ [option]: 1 });
      } catch (error) {
        errors.push(String(error));
      }
    });
    const reports = [...warnings, ...errors];
    if (reports.length !== 1 || !reports[0]!.includes(option))
      problems.push(`${name}: must report ${option} once, got ${JSON.stringify(reports)}`);
  }
  return problems;
}
