import type { DelimitedFormat } from "./table-source.ts";

/** Properties that change the rows of files, each with a test for the values that do not. */
const harmlessValues: Readonly<Record<string, RegExp>> = {
  "escape.delim": /^$/,
  "line.delim": /^(\n|10)$/,
  "serialization.encoding": /^utf-?8$/i,
  "serialization.last.column.takes.rest": /^false$/i,
  "skip.footer.line.count": /^0$/,
  "textinputformat.record.delimiter": /^\n$/,
  "timestamp.formats": /^$/,
};

/**
 * The format of a Hive table that is `STORED AS TEXTFILE`.
 * @internal
 */
export interface HiveTextFormat extends Required<
  Pick<DelimitedFormat, "separator" | "nullValue" | "skipRows" | "isPermissive">
> {
  /** The separators within nested values, by their depth. */
  readonly innerSeparators: readonly string[];
}

/**
 * Reads the properties of a table and its SerDe. `reject` returns the error for one that is not supported.
 * @internal
 */
export function hiveTextFormat(
  properties: ReadonlyMap<string, string>,
  reject: (what: string) => Error,
): HiveTextFormat {
  for (const [key, harmless] of Object.entries(harmlessValues)) {
    const value = properties.get(key);
    if (value !== undefined && !harmless.test(value)) throw reject(`${key}=${JSON.stringify(value)}`);
  }
  // Hive takes a number as the code of a byte, and otherwise the first character.
  const separatorOf = (given: string): string => {
    const code = /^-?\d+$/.test(given) ? Number(given) : given.charCodeAt(0);
    if (code > 0 && code < 128) return String.fromCharCode(code);
    throw reject(`the separator ${JSON.stringify(given)}`);
  };
  // Hive 2 spells the first key with one l.
  const inner = [
    properties.get("collection.delim") ?? properties.get("colelction.delim") ?? "2",
    properties.get("mapkey.delim") ?? "3",
    "4",
    "5",
    "6",
    "7",
    "8",
  ];
  return {
    separator: separatorOf(properties.get("field.delim") ?? properties.get("serialization.format") ?? "1"),
    nullValue: properties.get("serialization.null.format") ?? String.raw`\N`,
    skipRows: Number(properties.get("skip.header.line.count") ?? 0),
    isPermissive: true,
    innerSeparators: inner.map((one) => (one.charCodeAt(0) < 128 ? separatorOf(one) : one)),
  };
}
