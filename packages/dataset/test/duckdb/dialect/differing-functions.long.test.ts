import { scaledSample } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";
import { dialectCases, isSameValue, outcomeOf } from "./dialect-cases.ts";

const tutti = createContext();
afterAll(() => tutti.close());

/** Differences for rare values. A warning would hit common texts, whose results are the same. The guide names these kinds. */
const tolerated: readonly (readonly [reason: string, names: RegExp, label: RegExp])[] = [
  [
    "NaN and extreme numbers",
    /^(ceil|ceiling|floor|multiply|remainder|acosh|asinh|pow|power|atan2|sign|substr|substring|overlay)$/,
    /NaN|Infinity|\de[-+]?\d\d|-0\.0|214748364/,
  ],
  ["special rules of Unicode", /^(upper|ucase|lower|l?trim|reverse)$/, /[^ -~]|\\u/],
  ["more digits of a decimal quotient", /^divide$/, /\d\.\d|decimal/],
  ["the zero in front of a decimal without integer digits", /^(cast as string|concat)$/, /\b0\.\d/],
  ["the order of NULL in arrays", /^(lt|gt|greatest|least|max)$/, /array\(cast\(null/],
  ["NaN or NULL for an undefined statistic", /^(corr|regr_slope|regr_intercept)$/, /./],
  ["an input without rows", /^count_if$/, /where false/],
  ["a NULL group, or an empty match", /^regexp_extract(_all)?$/, /null as int|\\b/],
];

test(
  "each recorded case that has another value in DuckDB's dialect causes a warning",
  { timeout: 1_800_000 },
  async () => {
    const silent: string[] = [];
    const used = new Set<string>();
    let comparedCount = 0;
    const all = dialectCases();
    const cases = scaledSample(all, { stride: 73 });
    for (const one of cases) {
      const { values: result, warnings = [] } = (await outcomeOf(tutti, one)) ?? {};
      if (result === undefined) continue;
      comparedCount += 1;
      if (isSameValue(one.expected, result) || warnings.some((message) => message.includes("sqlDialect"))) continue;
      const [reason] = tolerated.find(([, names, label]) => names.test(one.name) && label.test(one.label)) ?? [];
      if (reason !== undefined) used.add(reason);
      else
        silent.push(
          `${one.text} for ${one.label}: Spark ${JSON.stringify(one.expected)}, got ${JSON.stringify(result)}`,
        );
    }
    expect(silent).toEqual([]);
    if (cases.length === all.length) expect(tolerated.filter(([reason]) => !used.has(reason))).toEqual([]);
    expect(comparedCount).toBeGreaterThan(cases.length === all.length ? 13_000 : 150);
  },
);
