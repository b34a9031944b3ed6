import { DatasetError, type DataType, type Field } from "@tutti/dataset";
import { typeText } from "@tutti/dataset/internal";
import type { ServerColumn } from "./column-types.ts";
import { literal } from "./sql-text.ts";

/** The way from a column of a frame to one of a table. */
export interface WrittenColumn {
  /** The name in the table, and the type to which the engine converts the values. */
  readonly field: Field;
  readonly typeSql: string;
  readonly isGenerated?: boolean;
  readonly isAutoIncrement?: boolean;
  /** True if the write creates the column. */
  readonly isNew?: boolean;
}

const createdTypes: Partial<Record<DataType["kind"], string>> = {
  boolean: "boolean",
  byte: "tinyint",
  short: "smallint",
  int: "int",
  long: "bigint",
  float: "float",
  double: "double",
  string: "longtext",
  binary: "longblob",
  date: "date",
  timestamp: "timestamp(6)",
  timestampNtz: "datetime(6)",
};

/** A key of InnoDB has at most 3,072 bytes, and a character has four. */
const keyCharactersMax = 768;

/** Returns the column of a new table. */
export function createdColumn({ name, type }: Field, key: readonly string[]): WrittenColumn {
  const field = { name, type: type.kind === "date" ? { kind: type.kind } : type, nullable: true };
  const length = Math.floor(keyCharactersMax / key.length);
  if (key.some((one) => one.toLowerCase() === name.toLowerCase()) && ["string", "binary"].includes(type.kind))
    return { field, typeSql: `${type.kind === "string" ? "varchar" : "varbinary"}(${length})` };
  const typeSql = type.kind === "decimal" ? `decimal(${type.precision},${type.scale})` : createdTypes[type.kind];
  if (typeSql !== undefined) return { field, typeSql, isNew: true };
  const what = `MySQL has no type for ${typeText(type)} in column ${JSON.stringify(name)}`;
  throw new DatasetError("unsupported-type", `${what}; convert it with toJson or cast`);
}

export function writtenColumn(given: DataType, { name, type, fitsSql, declared }: ServerColumn): WrittenColumn {
  // These columns hold more values than the type in which they are read. The server reports a decimal that it rounds.
  const isWide = type.kind === "decimal" && fitsSql !== undefined && ["decimal", "long", "string"].includes(given.kind);
  const isNumber = type.kind === "boolean" && given.kind !== "boolean";
  const isFlag = given.kind === "boolean" && ["byte", "short", "int"].includes(type.kind);
  // MariaDB would store the current time for NULL.
  const nullable = type.kind !== "timestamp" || declared?.Null !== "NO";
  return {
    field: { name, type: isWide || isFlag ? given : isNumber ? { kind: "short" } : type, nullable },
    typeSql: declared?.Type ?? "",
    isGenerated: /(STORED|VIRTUAL) GENERATED/.test(declared?.Extra ?? ""),
    isAutoIncrement: /auto_increment/i.test(declared?.Extra ?? ""),
  };
}

/** Returns the function that spells a value. It throws if the server would change the value, even in strict mode. */
export function encoderOf({ field: { name }, typeSql, isNew }: WrittenColumn): (value: unknown) => string {
  const isChanged = changeTestOf(typeSql);
  const reject = (what: string): never => {
    throw new DatasetError("schema-mismatch", `column ${JSON.stringify(name)} has ${what}; change it in the frame`);
  };
  return (value) => {
    let sql: string;
    try {
      sql = literal(value);
    } catch (thrown) {
      return reject((thrown as Error).message);
    }
    // The server would reject it only after the table is created.
    if (
      isNew === true &&
      typeSql === createdTypes.timestamp &&
      value !== null &&
      !(sql > "'1970-01-01 00:00:01" && sql < "'2038-01-19 03:14:08")
    )
      return reject(`the value ${sql}, but TIMESTAMP holds only 1970 to 2038, so it must be a timestamp_ntz`);
    if (value === null || isChanged?.(sql) !== true) return sql;
    return reject(`the type ${typeSql}, which would change the value ${sql.slice(0, 80)}`);
  };
}

function changeTestOf(typeSql: string): ((sql: string) => boolean) | undefined {
  const [, name = "", size = "0", scale] = /^(\w+)(?:\((\d+)(?:,(\d+))?)?/.exec(typeSql) ?? [];
  if (["datetime", "timestamp", "time"].includes(name)) {
    const finer = new RegExp(`\\.\\d{${size}}0*[1-9]`);
    // MySQL takes an empty time as midnight, and 12 as seconds.
    return (sql) => finer.test(sql) || !sql.includes(":");
  }
  if (name === "char") return (sql) => sql.endsWith(" '");
  if (name === "binary") return (sql) => sql.length !== 2 * Number(size) + "X''".length;
  if (name === "bit") return (sql) => sql.startsWith("-");
  if (name === "year") return (sql) => /^[1-9]\d?$/.test(sql);
  // The server takes a label in any case, or its position. It shows characters beyond U+FFFF as question marks.
  const labels = typeSql.replaceAll(/\\./g, (pair) => ({ "\\n": "\n", "\\r": "\r" })[pair] ?? pair);
  const isUnknown = (sql: string): boolean =>
    ![sql, sql.replaceAll(/[^\0-\uffff]/gu, "?")].some((one) => labels.includes(one));
  if (name === "enum") return isUnknown;
  if (name === "set") return (sql) => sql !== "''" && sql.replaceAll(",", "','").split(",").some(isUnknown);
  if (scale === undefined || name === "decimal") return undefined;
  const stored = name === "float" ? Math.fround : Number;
  return (sql) => stored(Number(Number(sql).toFixed(Number(scale)))) !== stored(Number(sql));
}
