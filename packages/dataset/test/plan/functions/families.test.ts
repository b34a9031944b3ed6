import { expect, test } from "vitest";
import { commonFamilies, entriesOf, families } from "../../../src/plan/functions/families.ts";
import { functionEntries, functionOf } from "../../../src/plan/functions/registry.ts";

test("no name is in two families, so the order of the search does not matter", () => {
  const names = families.flatMap((family) => [
    ...new Set(entriesOf(family).flatMap(({ name, aliases = [] }) => [name, ...aliases])),
  ]);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test("the search finds the first entry of each name and alias", () => {
  for (const name of functionEntries.flatMap((entry) => [entry.name, ...(entry.aliases ?? [])]))
    expect(functionOf(name)).toEqual(functionEntries.find((one) => one.name === name || one.aliases?.includes(name)));
});

test("the common families are listed, too", () => {
  const listed = families.map((family) => family());
  for (const family of commonFamilies) expect(listed).toContain(family());
});
