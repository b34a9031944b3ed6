import { stringType, type DataType } from "../../plan/data-type.ts";
import { sqlName, sqlType } from "../../plan/functions/sql-type.ts";
import type { FoundFile } from "../../files/find-files.ts";
import { createTypeGuess } from "../../formats/csv/guess-type.ts";
import type { FoundColumn } from "./scan-format.ts";

/** Spark's name for the directory of rows whose value is NULL. */
const nullName = "__HIVE_DEFAULT_PARTITION__";

/** Returns the columns of `name=value` directories below the path that the caller gave. Directories above it say nothing. */
export function partitionColumns(files: readonly FoundFile[]): readonly FoundColumn[] {
  const values = new Map<string, Set<string>>();
  for (const { path, directory } of files) {
    const below = path.slice(directory.length);
    for (const [, name = "", value = ""] of below.matchAll(/(?<=^|[/\\])([^/\\=]+)=([^/\\]*)(?=[/\\])/g)) {
      const known = values.get(name) ?? new Set();
      values.set(name, known.add(value));
    }
  }
  return Array.from(values, ([name, texts]): FoundColumn => {
    const type = typeOf(texts);
    const sql = sqlName(name);
    return {
      name,
      type,
      sql: type.kind === "string" ? sql : `CAST(${sql} AS ${sqlType(type)})`,
      hasNoNull: !texts.has(nullName),
    };
  });
}

/** All values are known here, so that the type is no guess. */
function typeOf(texts: ReadonlySet<string>): DataType {
  const guess = createTypeGuess({ decimal: ".", thousands: "", date: undefined, timestamp: undefined });
  for (const text of texts)
    if (text !== nullName) guess.add(decodeURIComponent(text.replaceAll(/%(?![0-9a-f]{2})/gi, "%25")));
  return ["long", "date"].includes(guess.type.kind) ? guess.type : stringType;
}

/** Options of the engine for values in the names of directories. They stay texts, because the engine's own types drop zeros. */
export function partitionOptions(columns: readonly FoundColumn[]): string[] {
  return columns.length === 0
    ? ["hive_partitioning = false"]
    : ["hive_partitioning = true", "hive_types_autocast = false"];
}
