import { expect, test } from "vitest";
import { documentPrograms } from "../docs/document-programs.ts";
import { root } from "../release/published-packages.mjs";

test("the documents have programs of every form", () => {
  const titles = documentPrograms(root).map(({ title }) => title);
  expect(titles).toEqual(
    expect.arrayContaining([
      "README.md, example 2",
      "packages/dataset/src/mapreduce/map-reduce.ts, example 1",
      "the members in packages/dataset/src/rdd/api/rdd.ts",
      "the examples of one line",
    ]),
  );
});

test("a misspelled document is an error, also beside a right one", () => {
  expect(() => documentPrograms(root, ["README.md", "docs/guide/jions.md"])).toThrow(
    "no document matches docs/guide/jions.md",
  );
});
