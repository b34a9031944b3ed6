// The format of a record, which README.md describes.
import { readFileSync } from "node:fs";
import path from "node:path";
import { resultText, type CallForm, type RecordedCall } from "./call.ts";

export const recordFile: string = path.join(import.meta.dirname, "results.txt");

/** Returns the text of each block, with its empty line. */
export function readBlocks(): readonly string[] {
  return readFileSync(recordFile, "utf8").split(/(?<=\n\r?\n)/);
}

export function parseRecord(text: string): readonly RecordedCall[] {
  return text.split(/\r?\n\r?\n/).flatMap((block) => {
    const [heading = "", ...lines] = block.split(/\r?\n/).filter(Boolean);
    const [kind, ...spellings] = heading.split("\t");
    const forms = spellings.flatMap((spelling) => {
      const [name, template] = spelling.split(/: (.*)/);
      return (name === "sql" ? ["sparkSql", "expr"] : [name]).map(
        (entryPoint) => ({ entryPoint, kind, template }) as CallForm,
      );
    });
    return lines.flatMap((line) => {
      const [result = "", ...products] = line.split("\t");
      const [type = "", value] = result.split(/ = (.*)/s);
      return products.flatMap(expand).flatMap((args) => forms.map((form) => ({ form, args, type, value })));
    });
  });
}

/** Returns the blocks for calls of one kind. Forms share a block for the operands with which they have the same results. */
export function formatRecord(calls: readonly RecordedCall[]): string {
  const agreeing = Map.groupBy(calls, (call) => JSON.stringify([call.args, resultText(call)]));
  const blocks = Map.groupBy(agreeing.values(), (same) => headingOf(same.map(({ form }) => form)));
  return Array.from(blocks, ([heading, groups]) => {
    const byResult = Map.groupBy(
      groups.flatMap((same) => same.slice(0, 1)),
      resultText,
    );
    const lines = Array.from(byResult, ([result, same]) =>
      [result, ...factor(same.map(({ args }) => args))].join("\t"),
    );
    return `${heading}\n${lines.join("\n")}\n\n`;
  }).join("");
}

function headingOf(forms: readonly CallForm[]): string {
  const spellings = forms.map(({ entryPoint, template }) => `${entryPoint}: ${template}`);
  return [forms[0]?.kind, ...spellings].join("\t").replaceAll(/sparkSql: ([^\t]*)\texpr: \1(?=\t|$)/g, "sql: $1");
}

/** Merges lists of operands that differ in one position: `n;0` and `big;0` become `n|big;0`. */
function factor(lists: readonly (readonly string[])[]): readonly string[] {
  let merged = lists;
  for (const index of lists[0]?.keys() ?? []) {
    const groups = Map.groupBy(merged, (args) => args.with(index, "").join(";"));
    merged = Array.from(groups.values(), (same) =>
      (same[0] ?? []).with(index, same.map((args) => args[index]).join("|")),
    );
  }
  return merged.map((args) => args.join(";") || "()");
}

function expand(product: string): readonly (readonly string[])[] {
  return (product === "()" ? [] : product.split(";")).reduce<string[][]>(
    (lists, choices) => lists.flatMap((args) => choices.split("|").map((one) => [...args, one])),
    [[]],
  );
}
