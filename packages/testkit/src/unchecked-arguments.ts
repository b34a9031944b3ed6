import { apiMembers, errorOf } from "./api-members.ts";

/** Returns the most parameters that an overload in a line of the API report has. Infinity: it has a rest parameter. */
function parameterCount(type: string): number {
  let flat = type.replace(/^\{ (.*) \};?$/, "$1").replaceAll("=>", "");
  const innermost = /<[^<>]*>|\{[^{}]*\}|\[[^[\]]*\]|(?<=[:|(&] ?|readonly )\([^()]*\)/g;
  while (flat.search(innermost) >= 0) flat = flat.replace(innermost, "");
  const lists = [...flat.matchAll(/\(([^()]*)\)/g)].map(([, list = ""]) => list.split(", "));
  const isParameter = (one: string): boolean => one !== "" && !one.startsWith("this:");
  const countOf = (list: readonly string[]): number =>
    list.at(-1)!.startsWith("...") ? Infinity : list.filter(isParameter).length;
  return Math.max(...lists.map(countOf));
}

/**
 * Calls functions with one argument more than `api/<packageName>.md` lists. Returns the names of those that do not
 * reject it, or that take another number. `owners` has an object for each interface to check, and the package's exports
 * under the key "".
 */
export async function uncheckedArguments(
  packageName: string,
  owners: Readonly<Record<string, object>>,
  exceptions: RegExp,
): Promise<string[]> {
  const problems: string[] = [];
  for (const { owner, name, fullName, type, isConstant } of apiMembers(packageName)) {
    if (owners[owner] === undefined || name === "toString") continue;
    const method: unknown = Reflect.get(owners[owner], name);
    const count = parameterCount(type);
    if (typeof method !== "function" || isConstant || !Number.isFinite(count) || exceptions.test(fullName)) continue;
    // With symbols as arguments, a method that lacks the check fails before it does work.
    const args = Array.from({ length: count + 1 }, () => Symbol("invalid"));
    const message = await errorOf(() => Reflect.apply(method, owners[owner], args));
    if (!message.includes(` takes ${count || "no"} argument`)) problems.push(`${fullName} of ${count}: ${message}`);
  }
  return problems;
}
