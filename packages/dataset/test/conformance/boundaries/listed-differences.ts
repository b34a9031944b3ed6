import { readFileSync } from "node:fs";
import type { Difference } from "./compare-case.ts";

const page = readFileSync(new URL("../../../../../docs/reference/function-differences.md", import.meta.url), "utf8");

const headings: Partial<Record<Difference["kind"], string>> = {
  rejected: "Errors where Spark has a result",
  accepted: "Results where Spark has an error",
  wrong: "Results that are undefined, or faulty in Spark",
};

/** The only queries whose values may differ. The guide gives the reasons. */
const otherValues: readonly RegExp[] = [
  /^a(cos|sin)h\(1e-?300D\)/,
  /^(substr|substring|overlay)\(.*214748364[78]/s,
  /^(element_at\(array|array).*cast\(null as int\)[\])]$/,
  /^try_to_number\(''/,
  /^(min_by|max_by|try_sum)\(/,
  /^percentile_approx\(a, 1\).*9{28}/,
];

/** Returns the kinds of differences that the guide lists for a function, in the first column of its tables. */
export function listedKinds(name: string): readonly Difference["kind"][] {
  return (Object.keys(headings) as Difference["kind"][]).filter((kind) => {
    const section = page.split(`## ${headings[kind]}\n`)[1]?.split("\n## ")[0] ?? "";
    return [...section.matchAll(/^\|[^|]*\|/gm)].some(([cell]) => cell.includes(`\`${name}\``));
  });
}

export function isListed({ name, kind, query }: Difference): boolean {
  return listedKinds(name).includes(kind) && (kind !== "wrong" || otherValues.some((one) => one.test(query)));
}
