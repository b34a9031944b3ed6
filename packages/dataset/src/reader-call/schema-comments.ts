// Comments on what the printed call returns, where no option is certain.
import type { Context } from "../context.ts";
import { quoted, type AdvisedOptions } from "../formats/advice/advised-options.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { isNumeric, type DataType, type Schema } from "../plan/data-type.ts";
import { sqlName } from "../plan/functions/sql-type.ts";

/** Number of first columns of numbers in which totals are looked for. */
const summedMax = 8;

export function schemaComments(
  schema: Schema,
  format: string,
  { header, skipRows }: AdvisedOptions,
): readonly string[] {
  const [first] = schema;
  if (first === undefined) return [];
  if (format === "json" && schema.length === 1 && first.name === "json" && first.type.kind === "array")
    return [
      'Each row is an array in the column "json". Select its items with item(0), item(1) and so on, and cast them.',
    ];
  const isOpen =
    format === "csv" && (header ?? skipRows) === undefined && schema.every(({ type }) => type.kind === "string");
  return isOpen
    ? [`All columns are strings. If ${quoted(first.name)} is a value and no name, pass header: false.`]
    : [];
}

/** Names the rows of a table of numbers that may be no data: a few without any number, balances, and one that has the sums of the others. */
export async function rowComments(tutti: Context, frame: DataFrame, schema: Schema): Promise<readonly string[]> {
  const namesOf = (fits: (type: DataType) => boolean): readonly string[] =>
    schema.filter(({ type }) => fits(type)).map(({ name }) => sqlName(name));
  const strings = namesOf(({ kind }) => kind === "string");
  const numbers = namesOf(isNumeric);
  if (strings.length === 0 || numbers.length === 0) return [];
  const label = `coalesce(${strings.map((name) => `nullif(trim(${name}), '')`).join(", ")})`;
  const filled = namesOf(({ kind }) => kind !== "string").map((name) => `${name} is not null`);
  const isBare = `${label} is not null and not list_contains([${filled.join(", ")}], true)`;
  const sums = numbers.slice(0, summedMax).map((name) => {
    const isHalf = `abs(2 * max(${name}::double) - sum(${name}::double)) < max(${name}::double) / 1000`;
    return `case when count(nullif(${name}, 0)) > 3 and ${isHalf} then arg_max(${label}, ${name}) end`;
  });
  const heading = `case when count_if(${isBare}) <= count(*) / 2 then first(${label}) filter (${isBare}) end`;
  const isBalance = `regexp_full_match(${label}, '(?i)(opening|closing|beginning|ending) balance|(anfangs|end)saldo|saldovortrag.*')`;
  const sql = `select ${heading} as heading, first(${label}) filter (${isBalance}) as balance, [${sums.join(", ")}] as totals from :frame`;
  const [row] = await tutti.sql(sql, { frame }).collect();
  const totals = ((row?.["totals"] ?? []) as readonly (string | null)[]).filter((text) => text !== null);
  const total = totals.find((text) => 2 * totals.filter((other) => other === text).length >= sums.length);
  const bare = row?.["heading"];
  const balance = row?.["balance"];
  return [
    ...(typeof balance === "string"
      ? [`Rows such as ${quoted(balance)} may be balances, which a sum would count.`]
      : []),
    ...(typeof bare === "string"
      ? [`Rows such as ${quoted(bare)} have no number. If they are headings or notes, filter them out.`]
      : []),
    ...(total === undefined
      ? []
      : [`The row ${quoted(total)} has the sums of the others, which a sum would count again.`]),
  ];
}
