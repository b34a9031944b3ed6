import { struct, t } from "@tutti/dataset";
import { expect, test } from "vitest";
import { hbaseTable } from "../../src/hbase/index.ts";

const options = { masters: ["127.0.0.1"], table: "sales", schema: struct({ id: t.string, town: t.string }), key: "id" };

test.for([
  [{ family: "d:" }, /family must be a name without a colon/],
  [{ family: "d:town" }, /family must be a name without a colon/],
  [{ family: "d", cells: new Map([["town", "address:t"]]) }, /cells must be an object/],
  [{ family: "d", cells: null }, /cells must be an object/],
] as [object, RegExp][])("places that would select other cells are rejected: %o", ([places, error]) => {
  expect(() => hbaseTable({ ...options, ...places })).toThrow(error);
});
