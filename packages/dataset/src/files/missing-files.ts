import { locate } from "./location.ts";

const requestsMax = 32;

/** Returns the names that do not exist. */
export async function missingAmong(names: readonly string[]): Promise<readonly string[]> {
  const missing: string[] = [];
  for (let start = 0; start < names.length; start += requestsMax) {
    const some = names.slice(start, start + requestsMax);
    const found = await Promise.all(some.map((name) => locate(name)).map(({ files, path }) => files.look(path)));
    missing.push(...some.filter((_, index) => found[index] === undefined));
  }
  return missing;
}
