// Calls every function with mixed argument types and NULLs as a column, in expr() and in sparkSql, and on a real Spark:
//
//   npm run test:interop -- expressions [--only add,concat] [--calls N] [--verbose]
//
// Tutti may accept more than Spark, or reject a call. It must not return another value or type. `--verbose` prints the rejected calls.
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";
import { resultOf } from "../boundaries/compare-case.ts";
import { askSpark } from "../boundaries/recorded-results.ts";
import { isSame } from "../run-case.ts";
import { compareEntryPoints } from "./disagreements.ts";
import { mixedCalls, mixedRow } from "./mixed-calls.ts";

const { values } = parseArgs({
  options: { only: { type: "string" }, calls: { type: "string", default: "4" }, verbose: { type: "boolean" } },
});
const many = mixedCalls(40);
const names = chooseNames([...new Set(many.map(({ entry }) => entry.name))], values.only);
const tutti = createContext();
const tally = createTally();

const { disagreements, accepted } = await compareEntryPoints(
  tutti,
  many.filter(({ entry }) => names.includes(entry.name)),
);
tally.record("the entry points agree", disagreements.join("\n") || undefined);
// These need a grouping.
const unreached = names.filter(
  (name) => !accepted.has(name) && !["grouping", "grouping_id", "session_window"].includes(name),
);
tally.record("each function has a valid call", unreached.join(", ") || undefined);

/** The first reads the clock. The guide lists the second, which warns. */
const incomparable = /^unix_timestamp\(\)|^format_number\(.*, '2'\)/;
const calls = mixedCalls(Number(values.calls)).filter(
  ({ entry, text }) => names.includes(entry.name) && entry.volatility === undefined && !incomparable.test(text),
);
const queries = calls.map(({ text }) => `select ${text} from ${mixedRow(text)}`);
const counts = { equal: 0, rejected: 0, other: 0 };
for (const [index, expected] of (await askSpark(queries)).entries()) {
  if ("error" in expected) continue;
  const ours = await resultOf(() => tutti.sparkSql(queries[index] ?? ""));
  const kind = "error" in ours ? "rejected" : isSame(expected, ours) ? "equal" : "other";
  counts[kind] += 1;
  const [text = "", difference] = [
    calls[index]?.text,
    `expected ${JSON.stringify(expected)}, got ${JSON.stringify(ours)}`,
  ];
  if (kind === "other") tally.record(text, difference);
  if (kind === "rejected" && values.verbose === true) console.log(`rejected ${text}: ${difference}`);
}
console.log(
  `of the calls that Spark computes, ${counts.equal} are equal, ${counts.rejected} are rejected and ${counts.other} differ`,
);
tally.record("at most 5 % are rejected", counts.rejected * 19 <= counts.equal ? undefined : `${counts.rejected} are`);
await tutti.close();
process.exitCode = tally.finish();
