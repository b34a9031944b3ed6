import { afterAll, describe, expect, test } from "vitest";
import { createContext } from "@tutti/dataset";
import { mayMeanSame } from "../../src/streaming/state/earlier-meanings.ts";
import { checkContinuation, quickQueries } from "./continue-stream.ts";
import { queries } from "./stream-queries.ts";

const tutti = createContext();
afterAll(() => tutti.close());

describe.each(["v2", "v3", "v4", "v5"])("a stream checkpoint of version %s", (version) => {
  test.each(Object.entries(queries).filter(([name]) => name !== quickQueries[version]))(
    "continues with the result of all rows: %s",
    (name, query) => checkContinuation(tutti, { sample: `stream-checkpoints-${version}.json`, name, query }),
  );
});

test.each([
  ["case(eq(a, 0), null, a)", "nullif(a, 0)", true],
  ["transform(a, lambda(lambdaVariable()))", "a", true],
  ["case(eq(a, 0), null, a)", "nullif(b, 0)", false],
  ["sum(i)", "sum(divide(j, nullif(i, 0)))", false],
  ["sum(m)", "sum(int(m))", false],
  ["sum(add(add(i, j), …#0123456789ab", "max(nullif(j, 0))", false],
  ["min(row order, equal_null(k, 1))", "min(row order, and(equal_null(k, 1), isnotnull(v)))", true],
  ["subtract(a, b)", "subtract(b, a)", false],
  ["add_interval(at, 0 0 9000000)", "add_interval(at, 0 0 8000000)", false],
])("an earlier release's %s may mean %s: %s", (earlier, current, expected) => {
  expect(mayMeanSame(earlier, current)).toBe(expected);
});
