// A checkpoint can have the statistics of a file as JSON in `stats`, as typed values in `stats_parsed`, or in both.
import { expr, type Context, type DataFrame, type DataType } from "@tutti/dataset";
import { sparkStringText, typeText } from "@tutti/dataset/internal";
import { findByName } from "../../shared/find-by-name.ts";
import { quoted } from "../../shared/quoted.ts";
import type { Action, Metadata } from "./actions.ts";
import { dataTypeOf, fieldsOf, partitionFieldsOf, storedNameIn, type DeltaField } from "../delta-schema.ts";
import { validPropertyOf } from "./table-properties.ts";

/** Gives the files of a checkpoint that lack `stats` the JSON of their `stats_parsed`. `paths`: its Parquet files. */
export async function withParsedStatistics(
  actions: readonly Action[],
  paths: readonly string[],
  { tutti, signal }: { readonly tutti: Context; readonly signal: AbortSignal | undefined },
): Promise<readonly Action[]> {
  if (!actions.some(({ add }) => add !== undefined && add.stats === undefined)) return actions;
  const options = signal && { signal };
  const rows = tutti.read.parquet(paths);
  const type = findByName(await rows.schema(options), "add")?.type;
  if (type?.kind !== "struct" || findByName(type.fields, "stats_parsed") === undefined) return actions;
  const found = await rows
    .filter(expr<boolean>("add.stats_parsed is not null"))
    .select(expr<string>("add.path").as("path"), expr<string>("to_json(add.stats_parsed)").as("stats"))
    .collect(options);
  const byPath = new Map(found.map(({ path, stats }) => [path, stats]));
  return actions.map((action) => {
    const stats = action.add && (action.add.stats ?? byPath.get(action.add.path));
    return action.add === undefined || stats === undefined ? action : { add: { ...action.add, stats } };
  });
}

/** True if the table wants its checkpoints to have `stats` alone. */
export function hasPlainStatistics(metadata: Metadata): boolean {
  return (
    validPropertyOf(metadata, "checkpoint.writeStatsAsJson") !== false &&
    validPropertyOf(metadata, "checkpoint.writeStatsAsStruct") !== true
  );
}

/**
 * Gives the rows of a checkpoint the forms of statistics that the table asks for. `addNames`: the fields of its column
 * `add`.
 */
export function withWantedStatistics(rows: DataFrame, addNames: readonly string[], metadata: Metadata): DataFrame {
  if (hasPlainStatistics(metadata)) return rows;
  const hasJson = validPropertyOf(metadata, "checkpoint.writeStatsAsJson") !== false;
  const items = [
    ...addNames.filter((name) => hasJson || name !== "stats").map((name) => `add.${name} as ${name}`),
    ...(validPropertyOf(metadata, "checkpoint.writeStatsAsStruct") === true ? parsedItems(metadata) : []),
  ];
  return rows.withColumn("add", expr(`if(add is null, null, struct(${items.join(", ")}))`));
}

/** Returns Spark SQL for the fields `stats_parsed` and `partitionValues_parsed`. */
function parsedItems(metadata: Metadata): readonly string[] {
  const nameOf = (field: DeltaField): string => storedNameIn(metadata, field);
  const partitions = partitionFieldsOf(metadata);
  const stored = fieldsOf(metadata).filter(({ name }) => findByName(partitions, name) === undefined);
  const structOf = (
    fields: readonly DeltaField[],
    typeOf: (type: DataType) => string | undefined,
  ): string | undefined => {
    const parts = fields.flatMap((field) => {
      const { type } = field;
      const leaf = dataTypeOf(type);
      const text =
        typeof type !== "string" && type.type === "struct" ? structOf(type.fields, typeOf) : leaf && typeOf(leaf);
      return text === undefined ? [] : [`${quoted(nameOf(field))}: ${text}`];
    });
    return parts.length === 0 ? undefined : `struct<${parts.join(", ")}>`;
  };
  const bounds = structOf(stored, (type) => (withoutBounds.has(type.kind) ? undefined : typeText(type)));
  const types = {
    numRecords: "long",
    minValues: bounds,
    maxValues: bounds,
    nullCount: structOf(stored, () => "long"),
    tightBounds: "boolean",
  };
  const schema = Object.entries(types).flatMap(([name, type]) => (type === undefined ? [] : [`${name} ${type}`]));
  const values = partitions.map((field) => {
    const type = typeText(dataTypeOf(field.type) ?? { kind: "string" });
    const text = `nullif(try_element_at(add.partitionValues, ${sparkStringText(nameOf(field))}), '')`;
    // A timestamp without an offset is in UTC.
    const value = type === "timestamp" ? `regexp_replace(${text}, '( [0-9:.]+)$', '$1Z')` : text;
    return `cast(${value} as ${type}) as ${quoted(nameOf(field))}`;
  });
  return [
    `from_json(add.stats, ${sparkStringText(schema.join(", "))}) as stats_parsed`,
    ...(values.length === 0 ? [] : [`struct(${values.join(", ")}) as partitionValues_parsed`]),
  ];
}

const withoutBounds: ReadonlySet<DataType["kind"]> = new Set(["null", "boolean", "binary", "interval", "array", "map"]);
