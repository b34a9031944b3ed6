import { deepStrictEqual } from "node:assert";
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { detailOf, withDetails } from "../src/index.ts";

test("details change neither how an error prints nor how it compares", () => {
  const error = new Error("lost");
  const printed = inspect(error);
  withDetails(error, { kind: "kept-lost", key: "a" });
  expect(inspect(error)).toBe(printed);
  expect(error).toStrictEqual(new Error("lost"));
  deepStrictEqual(error, new Error("lost"));
});

test("the outermost detail of a kind counts, also in a cyclic chain of causes", () => {
  const cause = withDetails(new Error("a"), { kind: "kept-lost", key: "inner" }, { kind: "uncaught" });
  const error = withDetails(new Error("b", { cause }), { kind: "kept-lost", key: "outer" });
  cause.cause = error;
  expect(detailOf(error, "kept-lost")?.key).toBe("outer");
  expect(detailOf(error, "uncaught")).toBeDefined();
  expect(detailOf(error, "denied")).toBeUndefined();
});
