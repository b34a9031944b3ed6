import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";
import { expect, test } from "vitest";

const root = path.resolve(import.meta.dirname, "..");
const read = (file: string): string => readFileSync(path.join(root, file), "utf8");

test("the diagram in ARCHITECTURE.md has exactly the imports between packages", () => {
  const drawn = [...read("ARCHITECTURE.md").matchAll(/(\w+) ─+▶ (?=([\w-]+))/g)].map(([, from, to]) => `${from} ${to}`);
  const imported = globSync("packages/*/src/**/*.ts", { cwd: root }).flatMap((file) =>
    ts.preProcessFile(read(file)).importedFiles.flatMap(({ fileName }) => {
      const [scope, to] = fileName.split("/");
      return scope === "@tutti" && to !== "stdx" ? [`${file.split(path.sep)[1]} ${to}`] : [];
    }),
  );
  expect(new Set(drawn)).toEqual(new Set(imported));
});
