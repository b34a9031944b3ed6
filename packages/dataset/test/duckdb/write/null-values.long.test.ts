import { expect, test } from "vitest";
import { collectWarnings } from "../../collect-warnings.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti } = await openWithFolder();
const { write } = tutti.sql`SELECT 'x' AS s, 0 AS n, true AS b, DATE '1970-01-01' AS d`;

test.each([
  ["0", ["n"]],
  ["true", ["b"]],
  ["1970-01-01", ["d"]],
  ["NA", []],
  ["x", []],
  ['""', []],
])("a nullValue that is a value of a column without strings causes a warning: %s", async (nullValue, names) => {
  const { warnings } = await collectWarnings(() => write.toBuffer("csv", { nullValue }));
  expect(warnings).toEqual(names.map((name) => expect.stringContaining(`column "${name}"`)));
});

test.each(['"', "a,b", "a\nb"])("a nullValue that would break the rows is rejected: %j", async (nullValue) => {
  await expect(write.toBuffer("csv", { nullValue })).rejects.toThrow("nullValue must be one CSV field");
});
