import { expect, test } from "vitest";
import { decimal, struct, t } from "../../src/index.ts";
import { prunePartitions } from "../../src/internal.ts";

test("a partition whose decimal is rounded to the filter's value is kept", () => {
  const { schema } = struct({ m: t.decimal(5, 2) });
  const filter = { kind: "compare", column: "m", operator: "=", value: decimal("1.56") } as const;
  expect(prunePartitions(["m=1.555", "m=1.560", "m=1.57"], schema, [filter]).kept).toEqual(["m=1.555", "m=1.560"]);
});
