import { apiMembers, errorOf } from "./api-members.ts";

/** Calls a public function with valid arguments, and with `unknown` spread into its options. */
export type CallWithOptions = (unknown: object) => unknown;

/** A parameter that is named or typed as options, is destructured, or is an object literal with an optional field. */
const optionsParameter =
  /[(,] ?(?:\w*[oO]ptions\??: |\{ [^()]*\}\??: |\w+\??: (?:\w+<)?\w*Options\b|\w+\??: \{ [^()]*\?: )/;

/** Returns the functions in `api/<packageName>.md` that take options, as `openTopics` or `Topic.read`. */
export function functionsWithOptions(packageName: string): string[] {
  const members = apiMembers(packageName).filter(({ type }) => optionsParameter.test(type));
  return [...new Set(members.map(({ fullName }) => fullName))];
}

/**
 * Calls each function of a package that takes options, with one that it does not have. Returns a line for each function
 * that does not reject it, or that `calls` lacks.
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
  for (const [name, call] of Object.entries(calls)) {
    const message = await errorOf(() => call({ unheardOf: 1 }));
    if (!message.includes("unheardOf")) problems.push(`${name}: must reject an unknown option, got ${message}`);
  }
  return problems;
}
