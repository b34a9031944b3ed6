// Turns the engine's profile into the lines that users see. The tree is the engine's, because its optimizer moves and
// merges operators. These three operators of the engine become one line, "Aggregate by city: sum(qty)":
//
//     HASH_GROUP_BY  Groups: #0, Aggregates: sum(#1)
//       PROJECTION   __internal_compress_string(#0), #1
//         PROJECTION c0_63697479, c1_717479
import type { PlanLine } from "@tutti/runtime";
import { hideSecrets } from "../../base/hide-secrets.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import { withLabels } from "./column-labels.ts";
import type { EngineOperator, EngineProfile } from "./engine-profile.ts";

/** A leaf of the user's plan. */
export interface PlanSource {
  /** The engine's scan has one of these in the name of its table or of a file. */
  readonly keys: readonly string[];
  readonly text: string;
  /** The user's names of its columns, by their names in the engine: `c0` in a table, or `v0` in a text file. */
  readonly columns: Readonly<Record<string, string>>;
}

export interface PlanNames {
  readonly sources: readonly PlanSource[];
  /** The user's names of functions, by their names in the engine. */
  readonly functions: ReadonlyMap<string, string>;
}

interface Operator {
  readonly text: string;
  readonly rowCount: number;
  readonly ms: number;
  readonly inputs: readonly Operator[];
  /** The leaf below it. undefined: there are several. */
  readonly source: PlanSource | undefined;
  /** The names of its columns, as far as they are known. */
  readonly columns: readonly string[];
}

const textLengthMax = 300;

/** Returns {@link PlanSource.columns} for a table. */
export function columnsOfTable(schema: Schema): PlanSource["columns"] {
  return Object.fromEntries(schema.map(({ name }, index) => [`c${index}`, name]));
}

/** Returns the operators of a statement, from depth 1. */
export function planLinesOf({ operator = [] }: EngineProfile, names: PlanNames): readonly PlanLine[] {
  const linesOf = ({ text, rowCount, ms, inputs }: Operator, depth: number): PlanLine[] => [
    { depth, text: cutLine(text), rowCount, ms },
    ...inputs.flatMap((input) => linesOf(input, depth + 1)),
  ];
  if (operator.length === 0)
    return [{ depth: 1, text: "No rows were read, because constants or statistics have the result" }];
  return operator.flatMap((root) => linesOf(convert(root, names), 1));
}

/** Returns the text of an operator in one line of bounded length. */
export function cutLine(text: string): string {
  const line = hideSecrets(text)
    .slice(0, 4 * textLengthMax)
    .replaceAll(/\s+/g, " ");
  return line.length > textLengthMax ? `${line.slice(0, textLengthMax - 1)}…` : line;
}

function convert(operator: EngineOperator, names: PlanNames): Operator {
  const { type, extra_info: info = {}, children = [] } = operator;
  const inputs = children.map((child) => convert(child, names));
  const [input] = inputs;
  const source = type === "TABLE_SCAN" ? sourceOf(operator, names) : inputs.length === 1 ? input?.source : undefined;
  const given = (key: string): readonly string[] => [info[key] ?? []].flat().filter(Boolean);
  const withNames = (text: string): string =>
    withLabels(
      text
        .replaceAll(/\btutti_udf_\d+\b/g, (name) => names.functions.get(name) ?? name)
        .replaceAll("count_star()", "count(*)")
        .replaceAll(/\btutti_(?:js_)?(?=\w+\()/g, "")
        .replaceAll(/'(?:[^']|'')*'|\b[cv]\d+\b/g, (name) => source?.columns[name] ?? name)
        .replaceAll(/'(?:[^']|'')*'|#(\d+)\b/g, (whole, index?: string) =>
          index === undefined ? whole : (input?.columns[Number(index)] ?? `column ${Number(index) + 1}`),
        ),
    );
  const named: Named = (key) => given(key).map(withNames);
  const own = { rowCount: operator.intermediate_rows ?? 0, ms: (operator.timing ?? 0) * 1000, inputs, source };
  if (type === "TABLE_SCAN") return { ...own, columns: named("Projections"), text: scanText(source, named) };
  if (input !== undefined && (type === "RESULT_COLLECTOR" || type === "EXECUTE"))
    return { ...input, ms: input.ms + own.ms };
  if (input !== undefined && type === "PROJECTION") {
    const columns = named("Projections").map(columnName);
    const computed = given("Projections").filter(isComputed).map(withNames);
    if (computed.length > 0) return { ...own, columns, text: `Compute ${computed.join(", ")}` };
    const converts = input.inputs.length > 0 && given("Projections").some((text) => /\(.*\bv\d+\b/.test(text));
    // The time of an operator that only passes its rows on goes to its input.
    return converts ? { ...own, columns, text: "Parse fields" } : { ...input, ms: input.ms + own.ms, columns };
  }
  const rowCount = passedRowCount(type, inputs) ?? own.rowCount;
  return { ...own, rowCount, columns: type === "FILTER" ? (input?.columns ?? []) : [], text: textOf(operator, named) };
}

/** True for a column that the user's query computes, and false for one that the engine passes on or converts. */
function isComputed(text: string): boolean {
  if (/^c\d+_[\da-f]*$/.test(text)) return withLabels(text).includes(" = ");
  return /\bc\d+_[\da-f]*\b|\btutti_udf_/.test(text) && !text.startsWith("__internal_");
}

function columnName(text: string): string {
  const converted = /^(?:CAST\(([^()]*) AS \w+\)|__internal_\w+\((.*?)(?:, -?\d+)?\))$/.exec(text);
  return converted?.[1] ?? converted?.[2] ?? /^([^()]*?) = /.exec(text)?.[1] ?? text;
}

type Named = (key: string) => readonly string[];

function sourceOf({ extra_info: info = {} }: EngineOperator, { sources }: PlanNames): PlanSource {
  const place = String(info["Filename(s)"] ?? info["Table"] ?? info["Function"] ?? "");
  const text = place === "TUTTI_LOCAL" ? "Rows of the program" : place === "RANGE" ? "Range" : `Scan ${place}`;
  // The name of one file may contain that of another.
  const lengths = sources.map(({ keys }) =>
    keys.reduce((most, key) => (place.includes(key) ? Math.max(most, key.length) : most), -1),
  );
  return sources[lengths.indexOf(Math.max(0, ...lengths))] ?? { keys: [], text, columns: {} };
}

function scanText(source: PlanSource | undefined, named: Named): string {
  // The engine adds optional filters, and each task selects its own rows of a file.
  const filters = named("Filters").filter((one) => !/^optional: |\bfile_row_number [<>]/.test(one));
  // A plan may read other columns of the same files elsewhere.
  const files = /^Scan (?:parquet|csv) \[.*\](?= \()/s.exec(source?.text ?? "")?.[0];
  const columns = named("Projections").filter((name) => !/^(?:file_row_number|v\d+)$/.test(name));
  return `${files === undefined ? source?.text : `${files} (${columns.join(", ")})`}${filters.length === 0 ? "" : ` where ${filters.join(" AND ")}`}`;
}

/** The engine counts no rows for these operators. undefined: it is another one. */
function passedRowCount(type: string, inputs: readonly Operator[]): number | undefined {
  if (type === "UNION") return inputs.reduce((sum, { rowCount }) => sum + rowCount, 0);
  return type === "CTE" || isSink(type) ? inputs.at(-1)?.rowCount : undefined;
}

function isSink(type: string): boolean {
  return /COPY_TO_FILE|CREATE_TABLE_AS|INSERT/.test(type);
}

function textOf({ type, extra_info: info }: EngineOperator, named: Named): string {
  const list = (key: string, before: string, separator: string = ", "): string =>
    named(key).length === 0 ? "" : before + named(key).join(separator);
  const title = type.charAt(0) + type.slice(1).toLowerCase().replaceAll("_", " ");
  if (type.endsWith("GROUP_BY") || type.endsWith("AGGREGATE"))
    return `Aggregate${list("Groups", " by ")}${list("Aggregates", ": ")}`;
  if (type.endsWith("JOIN"))
    return `${title}${list("Join Type", " ").toLowerCase()}${list("Conditions", " on ", " AND ")}${list("Condition", " on ")}`;
  if (
    type === "FILTER" &&
    /^CASE .*'tutti:unreadable/s.test(list("Expression", "")) &&
    !/\bc\d+_/.test(String(info?.["Expression"]))
  )
    return "Check the rows of the file";
  if (type === "TOP_N") return `Top${list("Top", " ")}${list("Order By", " by ")}`;
  if (type === "ORDER_BY") return `Sort${list("Order By", " ")}`;
  if (isSink(type)) return type.endsWith("COPY_TO_FILE") ? "Write rows" : "Keep rows";
  return `${title}${list("Expression", " ")}${list("Projections", " ")}${list("CTE Name", " ").replace("tutti_", "")}`;
}
