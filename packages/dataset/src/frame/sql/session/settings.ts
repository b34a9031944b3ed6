import { editDistance } from "@tutti/stdx";
import { DatasetError, invalidArgument } from "../../../base/dataset-error.ts";
import { shorten } from "../../../base/shorten.ts";
import { timeZoneKey } from "../../../plan/parse/commands/parse-session.ts";
import { sqlLengthMax } from "../../../plan/parse/parser.ts";
import { isSameName } from "../../../plan/sql/column-scope.ts";

/** The settings of a session, which are also the variables of its texts. */
export type Settings = ReadonlyMap<string, string>;

export const warehouseKey = "spark.sql.warehouse.dir";

/** The supported values of the settings that change the meaning of a text. The first is the default. */
const languageValues = {
  "spark.sql.ansi.enabled": ["true"],
  "spark.sql.ansi.doubleQuotedIdentifiers": ["false"],
  "spark.sql.caseSensitive": ["false"],
  "spark.sql.decimalOperations.allowPrecisionLoss": ["true"],
  "spark.sql.groupByOrdinal": ["true"],
  "spark.sql.orderByOrdinal": ["true"],
  "spark.sql.parser.escapedStringLiterals": ["false"],
  "spark.sql.parser.quotedRegexColumnNames": ["false"],
  "spark.sql.timestampType": ["TIMESTAMP_LTZ"],
  "spark.sql.variable.substitute": ["true", "false"],
} as const;

/** The same for the settings that change results in the embedded engine. Spark has more values. */
const engineValues = {
  "spark.sql.sources.partitionOverwriteMode": ["STATIC", "DYNAMIC"],
  "spark.sql.sources.default": ["parquet", "csv", "json", "avro", "delta"],
  "spark.sql.storeAssignmentPolicy": ["ANSI", "LEGACY"],
  "spark.sql.parquet.compression.codec": ["snappy", "gzip", "zstd", "none", "uncompressed"],
  "spark.sql.parquet.binaryAsString": ["false"],
  "spark.sql.parquet.mergeSchema": ["false"],
  "spark.sql.files.ignoreCorruptFiles": ["false"],
  "spark.sql.files.ignoreMissingFiles": ["false"],
  "spark.files.ignoreCorruptFiles": ["false"],
  "spark.files.ignoreMissingFiles": ["false"],
  "spark.sql.retainGroupColumns": ["true"],
  "spark.sql.groupByAliases": ["true"],
  "spark.sql.function.concatBinaryAsString": ["false"],
  "spark.sql.function.eltOutputAsString": ["false"],
  "spark.sql.jsonGenerator.ignoreNullFields": ["true"],
  "spark.sql.mapKeyDedupPolicy": ["EXCEPTION"],
  "spark.databricks.delta.retentionDurationCheck.enabled": ["true", "false"],
  "spark.databricks.delta.schema.autoMerge.enabled": ["false", "true"],
  "hive.exec.default.partition.name": ["__HIVE_DEFAULT_PARTITION__"],
} as const;

const knownValues: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({ ...languageValues, ...engineValues }),
);

/** The defaults of the settings that are limits. -1 is no limit. */
const limits = { "spark.sql.cteRecursionLevelLimit": "100", "spark.sql.cteRecursionRowLimit": "1000000" } as const;

export type LimitKey = keyof typeof limits;

export function limitOf(settings: Settings, key: LimitKey): number {
  const limit = Number(settings.get(key) ?? limits[key]);
  return limit === -1 ? Infinity : limit;
}

/** Returns a setting or its default, as it was written. */
export function settingText(settings: Settings, key: string): string | undefined {
  return settings.get(key) ?? knownValues.get(key)?.[0];
}

/** Returns a setting with fixed values, in lower case. */
export function settingOf(settings: Settings, key: keyof typeof languageValues | keyof typeof engineValues): string {
  return settingText(settings, key)?.toLowerCase() ?? "";
}

/**
 * Rejects a value that would change results in a way that is not supported. Other keys are variables, or tune a
 * cluster.
 */
export function checkSetting(key: string, value: string, { isOnSpark }: { readonly isOnSpark: boolean }): void {
  if (Object.hasOwn(limits, key) && !/^(-1|\d+)$/.test(value))
    throw new DatasetError("invalid-argument", `the setting ${key} must be a non-negative integer or -1, got ${value}`);
  if (isOnSpark && !Object.hasOwn(languageValues, key)) return;
  if (key === "spark.sql.defaultCatalog" && value !== "spark_catalog")
    throw invalidArgument(`the setting ${key} is not supported in this process; run USE CATALOG ${value}`);
  const legacy = /(Policy|RebaseMode\w+)$/.test(key) ? ["CORRECTED", "EXCEPTION"] : ["false"];
  const values = knownValues.get(key) ?? (/^spark\.sql\.(legacy\.|.*RebaseMode)/.test(key) ? legacy : undefined);
  if (values?.some((one) => isSameName(one, value)) === false)
    throw new DatasetError(
      "invalid-argument",
      `the setting ${key}=${value} is not supported; it must be ${values.join(" or ")}`,
    );
  const obeyed = [...knownValues.keys(), ...Object.keys(limits), timeZoneKey, warehouseKey];
  if (obeyed.includes(key) || !key.startsWith("spark.")) return;
  const meant = obeyed.find((one) => isMisspelled(key.toLowerCase(), one.toLowerCase()));
  if (meant !== undefined) throw invalidArgument(`the setting ${key} does not exist; did you mean ${meant}?`);
}

/** True if a key is the setting `known` with a typo, or without one of its middle parts. */
function isMisspelled(key: string, known: string): boolean {
  const parts = known.split(".");
  const lacksPart = (index: number): boolean => parts.toSpliced(index, 1).join(".") === key;
  return editDistance(key, known) <= 2 || parts.slice(0, -1).some((_, index) => lacksPart(index));
}

/** Checks the settings or variables that a program passes. */
export function settingsOf(option: string, given: unknown = {}): Map<string, string> {
  const isPlain = typeof given === "object" && given !== null && !(Symbol.iterator in given);
  const entries: (readonly [string, unknown])[] = isPlain ? Object.entries(given) : [];
  if (isPlain && entries.every(([, value]) => ["string", "number", "boolean"].includes(typeof value)))
    return new Map(entries.map(([key, value]) => [keyOfVariable(key), String(value)]));
  throw new DatasetError(
    "invalid-argument",
    `${option} must be an object with a string for each key, got ${shorten(given)}`,
  );
}

export function keyOfVariable(name: string): string {
  return name.replace(/^(?:hivevar|hiveconf|spark|sparkconf):/, "");
}

export const variablePattern: RegExp = /\$\{([^\s{}]+)\}/g;

/** Replaces each `${name}` that is defined. The values can have variables too. */
export function substitute(text: string, settings: Settings, parents: readonly string[] = []): string {
  if (settingOf(settings, "spark.sql.variable.substitute") === "false") return text;
  let { length } = text;
  return text.replaceAll(variablePattern, (whole, name: string) => {
    const key = keyOfVariable(name);
    const value = settings.get(key);
    if (value === undefined || parents.includes(key)) return whole;
    const inner = substitute(value, settings, [...parents, key]);
    length += inner.length;
    if (length > sqlLengthMax)
      throw new DatasetError(
        "invalid-argument",
        `with its variables, a statement must have at most ${sqlLengthMax} characters`,
      );
    return inner;
  });
}
