// Writes the reference's page with all column functions from their doc comments, or fails if the page is out of date. `--write`
// updates it. The examples are those that `npm run doctest` runs.
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { functionCategories } from "./function-categories.ts";
import { oneLineExamples } from "./one-line-examples.ts";

const root = path.resolve(import.meta.dirname, "../..");
const page = path.join(root, "docs/reference/functions.md");
const sources = path.join(root, "packages/dataset/src/frame/functions");

const introduction = `# Functions

The functions of columns, for \`select\`, \`filter\`, \`agg\` and all other methods that take columns. They are imported from
\`@tutti/dataset\`. The names are Spark's in camel case, so \`date_add\` is \`dateAdd\`. An argument is a column,
[its name](dataframe.md#strings-as-arguments), or a value. A NULL as an argument gives NULL, unless the description says more.
[Where functions differ from Spark](function-differences.md) has the few exceptions to Spark's results.`;

interface FunctionEntry {
  readonly name: string;
  readonly description: string;
  /** undefined: the function has a longer example in the API reference. */
  readonly example: string | undefined;
}

function functionsOf(file: string): FunctionEntry[] {
  const text = readFileSync(path.join(sources, `${file}.ts`), "utf8");
  const declared = text.matchAll(/(\/\*\*(?:(?!\*\/)[\s\S])*\*\/)\s*export (?:const|function) (\w+)/g);
  return [...declared].map(([, comment = "", name = ""]) => {
    const [example] = oneLineExamples(file, comment);
    return { name, description: descriptionOf(comment), example: example && textOf(example) };
  });
}

function descriptionOf(comment: string): string {
  const text = comment
    .replaceAll(/^\s*\/?\*+\/?|\*\/$/gm, "")
    .replace(/@(?:example|params|spark)[\s\S]*|```[\s\S]*/, "")
    .replaceAll(/\{@link (\w+)\}/g, "`$1`");
  return text.replaceAll(/\s+/g, " ").trim();
}

function textOf({ expression, columns, printed }: ReturnType<typeof oneLineExamples>[number]): string {
  const result = `${code(expression)} → ${code(printed)}`;
  return columns === "" ? result : `${result} for ${code(columns)}`;
}

function code(text: string): string {
  const fence = text.includes("`") ? "``" : "`";
  return `${fence}${text}${fence}`;
}

function pageText(): string {
  const tables = functionCategories.map(({ title, files }) => {
    const rows = files
      .flatMap(functionsOf)
      .toSorted((left, right) => left.name.localeCompare(right.name, "en"))
      .map(({ name, description, example }) => {
        const parts = example === undefined ? [description] : [description, example];
        return `| \`${name}\` | ${parts.join("<br>").replaceAll("|", "\\|")} |`;
      });
    return `## ${title}\n\n| function | result |\n|---|---|\n${rows.join("\n")}\n`;
  });
  return `${introduction}\n\n${tables.join("\n")}`;
}

const text = pageText();
if (process.argv.includes("--write")) writeFileSync(page, text);
else if (readFileSync(page, "utf8") !== text) {
  console.error("docs/reference/functions.md is out of date: npm run generate");
  process.exitCode = 1;
}
