import { warnOnce } from "@tutti/stdx";
import { parsePath } from "../parse-name.ts";
import { parseSortKey } from "../parse-window.ts";
import type { Parser } from "../parser.ts";
import type { ColumnDefinition, Properties, TableClauses } from "./command-tree.ts";
import {
  parseColumnDefinition,
  parseProperties,
  parseString,
  parseStringAfter,
  takeProperty,
} from "./parse-clauses.ts";

const providers: readonly string[] = ["parquet", "csv", "json", "text", "avro", "delta", "textfile"];

/** The formats of Hive's and Spark's classes, by the last parts of their names in lower case. */
const classProviders: ReadonlyMap<string, string> = new Map(
  Object.entries({
    textfile: "lazysimpleserde textinputformat",
    parquet: "parquethiveserde mapredparquetinputformat parquetfile parquet",
    orc: "orcserde orcinputformat orcfile",
    avro: "avroserde avrocontainerinputformat avro",
    json: "jsonserde json",
    csv: "csv",
  }).flatMap(([provider, names]) => names.split(" ").map((name) => [name, provider] as const)),
);

function providerOf(name: string): string {
  return classProviders.get(name.toLowerCase().replace(/.*\./, "")) ?? name.toLowerCase();
}

/** The clauses of `ROW FORMAT DELIMITED`, by Hive's properties. */
export const delimiterClauses: Properties = {
  "field.delim": "fields terminated by",
  "escape.delim": "escaped by",
  "collection.delim": "collection items terminated by",
  "mapkey.delim": "map keys terminated by",
  "line.delim": "lines terminated by",
  "serialization.null.format": "null defined as",
};

interface Clauses {
  using?: string;
  storedAs?: string;
  serde?: string;
  location?: string;
  comment?: string;
  options: Record<string, string>;
  properties: Properties;
  columns: ColumnDefinition[];
  partitionBy: readonly string[];
}

/** Reads the clauses of `CREATE TABLE`, in any order. The result has only the columns that `PARTITIONED BY` defines. */
export function parseTableClauses(parser: Parser): TableClauses {
  const { at } = parser.next;
  const clauses: Clauses = { options: {}, properties: {}, columns: [], partitionBy: [] };
  while (parseClause(parser, clauses));
  const { using, storedAs, serde, columns, partitionBy, comment, properties } = clauses;
  const [path, others] = takeProperty(clauses.options, "path");
  const [fileFormat = "textfile", options] = takeProperty(others, "fileFormat");
  if (path !== undefined && clauses.location !== undefined)
    throw parser.error("LOCATION and the option path cannot be used together", at);
  const ofHive =
    using === "hive"
      ? providerOf(fileFormat)
      : (storedAs ?? "textfile") === "textfile"
        ? (serde ?? storedAs)
        : storedAs;
  const provider = ofHive ?? using ?? (Object.keys(options).length > 0 ? "parquet" : undefined);
  if (provider !== undefined && !providers.includes(provider))
    parser.addGap(`the format ${provider.replace(/^\w+$/, (word) => word.toUpperCase())}`, {
      at,
      remedy: "use Parquet, or run the statement on Spark",
    });
  const format = provider === undefined ? undefined : { provider, isHive: ofHive !== undefined, options };
  return { format, columns, partitionBy, location: clauses.location ?? path, comment, properties };
}

/** Returns false if no clause comes next. */
function parseClause(parser: Parser, clauses: Clauses): boolean {
  if (parser.take("using")) clauses.using = providerOf(parsePath(parser).join("."));
  else if (parser.take("options") || parser.take("with", "serdeproperties"))
    Object.assign(clauses.options, parseProperties(parser));
  else if (parser.take("tblproperties")) clauses.properties = parseProperties(parser);
  else if (parser.take("location")) clauses.location = parseString(parser);
  else if (parser.take("comment")) clauses.comment = parseString(parser);
  else if (parser.take("partitioned", "by"))
    clauses.partitionBy = parser.parenthesized(() => parser.list(() => parsePartitionColumn(parser, clauses)));
  else if (parser.take("row", "format", "serde")) clauses.serde = providerOf(parser.text());
  else if (parser.take("row", "format", "delimited")) {
    clauses.serde = "textfile";
    for (const [key, words] of Object.entries(delimiterClauses))
      if (parser.take(...words.split(" "))) clauses.options[key] = parseString(parser);
  } else if (parser.take("stored", "as")) {
    clauses.storedAs = providerOf(parseStringAfter(parser, "inputformat") ?? parser.name());
    parseStringAfter(parser, "outputformat");
  } else if (parser.take("clustered", "by") || parser.take("cluster", "by")) parseBuckets(parser);
  else return false;
  return true;
}

function parsePartitionColumn(parser: Parser, { columns }: Clauses): string {
  if (parser.isAt(1, "(")) throw parser.unsupported("a partition transform", "partition by a column");
  const { name } = parser.next;
  if (parser.isName(1)) columns.push(parseColumnDefinition(parser));
  else parser.name();
  return name;
}

function parseBuckets(parser: Parser): void {
  warnOnce(
    "TUTTI_IGNORED_OPTION",
    "CLUSTERED BY and CLUSTER BY of a table have no effect in this process: its rows are the same, but its files are no buckets",
  );
  parser.names();
  if (parser.take("sorted", "by")) parser.parenthesized(() => parser.list(() => parseSortKey(parser)));
  if (!parser.take("into")) return;
  parser.advance();
  parser.need("buckets");
}
