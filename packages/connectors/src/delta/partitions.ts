import type { DataType } from "@tutti/dataset";
import { keyOfText } from "@tutti/dataset/internal";
import type { AddFile, Metadata } from "./log/actions.ts";
import { dataTypeOf, isPadded, mappingModeOf, partitionFieldsOf, storedNameOf } from "./delta-schema.ts";

/**
 * Returns a function whose result is equal for the files of one partition, however their writers have spelled its
 * values.
 */
export function partitionKeyOf(metadata: Metadata): (file: Pick<AddFile, "partitionValues">) => string {
  const columns = partitionFieldsOf(metadata).map((field) => ({
    name: storedNameOf(field, mappingModeOf(metadata)).name,
    type: dataTypeOf(field.type),
    isTrimmed: isPadded(field),
  }));
  return ({ partitionValues }) =>
    JSON.stringify(
      columns.map(({ name, type, isTrimmed }) => {
        const text = normalized(partitionValues[name], type);
        return isTrimmed ? text?.replace(/ +$/, "") : text;
      }),
    );
}

/** Returns the stored names of the timestamp partition columns. */
function timeNamesOf(metadata: Metadata): readonly string[] {
  return partitionFieldsOf(metadata)
    .filter(({ type }) => type === "timestamp")
    .map((field) => storedNameOf(field, mappingModeOf(metadata)).name);
}

/** Converts the engine's text for a date before the year 1 to that of ISO 8601, which has a year 0. */
export function withIsoYear(text: string): string {
  const [, year, rest] = /^(\d+)(-\d\d-\d\d) \(BC\)$/.exec(text) ?? [];
  if (year === undefined) return text;
  return `${Number(year) > 1 ? "-" : ""}${String(Number(year) - 1).padStart(4, "0")}${rest}`;
}

/** True if the text of a timestamp has no zone. */
export function lacksZone(text: string): boolean {
  return /:\d\d(\.\d+)?$/.test(text) && !/[+-]\d\d:\d\d$/.test(text);
}

/**
 * Returns the test for a file whose partition has a timestamp without a zone. Spark reads that in the zone of its
 * session, so the rows of such a file must stay apart from those of other files, and must keep its spelling.
 */
export function zonelessTestOf(metadata: Metadata): (file: AddFile) => boolean {
  const names = timeNamesOf(metadata);
  return ({ partitionValues }) => names.some((name) => lacksZone(partitionValues[name] ?? ""));
}

/** Returns a function that spells the timestamps of a new file's partition as the files do that it replaces. */
export function respellerOf(metadata: Metadata, replaced: readonly AddFile[]): (file: AddFile) => AddFile {
  const names = timeNamesOf(metadata);
  const keyOf = partitionKeyOf(metadata);
  const spellings = new Map(replaced.filter(zonelessTestOf(metadata)).map((old) => [keyOf(old), old.partitionValues]));
  return (file) => {
    const old = spellings.size === 0 ? undefined : spellings.get(keyOf(file));
    if (old === undefined) return file;
    const times = Object.fromEntries(names.map((name) => [name, old[name] ?? null]));
    return { ...file, partitionValues: { ...file.partitionValues, ...times } };
  };
}

function normalized(text: string | null | undefined, type: DataType | undefined): string | null {
  if (!text || type === undefined) return text || null;
  if (type.kind === "decimal") {
    const [, whole = "", fraction = "", exponent = "0"] = /^([+-]?\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
    const shift = BigInt(type.scale + Number(exponent) - fraction.length);
    return String(shift < 0n ? BigInt(whole + fraction) / 10n ** -shift : BigInt(whole + fraction) * 10n ** shift);
  }
  if (type.kind === "float" || type.kind === "double")
    return String(keyOfText(text.replace(/inf(inity)?/i, "Infinity"), type));
  return String(keyOfText(text, type) ?? text);
}
