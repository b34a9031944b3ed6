import { plainName } from "../../files/location.ts";
import type { Schema } from "../../plan/data-type.ts";
import { needsDigits } from "../../plan/functions/json-decimals.ts";
import { sqlName, sqlText } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import { guessJsonSchema, guessSparkSchema } from "../../formats/json/guess-json-type.ts";
import { invalidKeys } from "../../formats/json/json-keys.ts";
import { hasRoundedNumber } from "../../formats/json/quote-numbers.ts";
import { isJson, readJsonStart } from "../../formats/json/json-values.ts";
import { lineOfRow, type RowPosition, type RowSyntax } from "../../formats/text/line-of-row.ts";
import { textFormatOf } from "../../formats/text/text-format.ts";
import { readTextLines } from "../../formats/text/text.ts";
import { readSample } from "../../formats/text/text-sample.ts";
import { hasRawType, memberOf, rawType } from "./json-value.ts";
import { warnOfLateKeys, type JsonSource } from "./late-json-keys.ts";
import { keysWithPoint, warnOfLateIntegers, withLateFractions } from "./late-json-numbers.ts";
import { lineBytesOf } from "./line-bytes.ts";
import { partitionColumns, partitionNamed, withPartitions } from "./partition-columns.ts";
import { partitionSelect } from "./partition-select.ts";
import { readError } from "./read-error.ts";
import {
  compressedSources,
  fetchSources,
  fileList,
  type FoundColumn,
  type FoundFormat,
  type PartitionColumn,
  type ScanFile,
  type ScanTools,
} from "./scan-format.ts";
import type { TextCopies } from "./text-copies.ts";

/** Number of bytes at the beginning of the first file from which types are guessed. */
const sampleBytes = 4 * 1024 * 1024;
/** The same for each other file. */
const otherSampleBytes = 256 * 1024;

/** A sample grows up to this size while it has no complete value. */
const sampleBytesMax = 64 * 1024 * 1024;

interface JsonFile extends JsonSource {
  /** True if the sample is the whole file. */
  readonly isWhole: boolean;
  readonly rows: readonly object[];
  /** True if the values are no objects. */
  readonly isPlain: boolean;
  /** Keys whose whole numbers the sample spells as `1.0`. */
  readonly pointKeys: ReadonlySet<string>;
}

/** Finds the form of JSON files and their columns. The engine then reads scalars as texts, because it rounds numbers to fit a type. */
export async function findJson(
  scan: ScanNode,
  files: readonly ScanFile[],
  { engine, copies, signal, partitions = partitionColumns(files, scan) }: ScanTools,
): Promise<FoundFormat> {
  const looked: JsonFile[] = [];
  for (const file of files) looked.push(await lookAt(file, { scan, copies, signal, isFirst: looked.length === 0 }));
  const format = textFormatOf(scan.options);
  const sampled = looked.filter(({ isWhole }) => !isWhole);
  const guess = scan.options["readsAsSpark"] === true ? guessSparkSchema : guessJsonSchema;
  const schema =
    scan.schema ??
    (await withLateFractions(
      guess(
        looked.flatMap(({ rows }) => rows),
        format,
      ),
      {
        // A remote file would have to be transferred before the first row.
        files: sampled.filter(({ remote }) => remote === undefined),
        keys: new Set(looked.flatMap(({ pointKeys }) => [...pointKeys])),
        engine,
        signal,
      },
    ));
  if (schema.length === 0) throw noObjects(files);
  if (scan.schema === undefined) checkKeys(looked, schema);
  const stored = schema.filter(({ name }) => {
    const partition = partitionNamed(partitions, name);
    return partition === undefined || partition.stray !== undefined || partition.prefersStored;
  });
  const byPath = new Map(looked.map((file) => [plainName(file.path), file]));
  return {
    files: [...byPath.keys()],
    partitions,
    columns: withPartitions(
      stored.map(({ name, type }): FoundColumn => ({ name, type, sql: sqlName(name), format, hasNoNull: false })),
      partitions,
    ),
    relationOf: (some) =>
      unionOf(
        some.flatMap((file) => byPath.get(file) ?? []),
        { scan, schema: stored, partitions },
      ),
    locate: async (name, position) => {
      const file = looked.find(({ path, source }) => plainName(source) === name || plainName(path) === name);
      if (file === undefined) return undefined;
      return { file: plainName(file.path), line: await lineIn(file, position) };
    },
    ...(scan.schema === undefined && {
      async audit(options) {
        await warnOfLateKeys(sampled, [...schema, ...partitions.map((one) => ({ ...one, nullable: true }))], options);
        await warnOfLateIntegers(sampled, stored, options);
      },
    }),
    compressed: compressedSources(looked),
    isCopied: looked.some(({ path, source }) => source !== path),
    fetch: (_, options) => fetchSources(looked, options),
  };
}

/** Rejects inferred names that the engine cannot use. Its own error would name neither the file nor the cause. */
function checkKeys(files: readonly JsonFile[], schema: Schema): void {
  const what = invalidKeys(schema);
  if (what === undefined) return;
  const format = textFormatOf({});
  const file = files.find(({ rows }) => invalidKeys(guessJsonSchema(rows, format)) === what);
  throw readError("unreadable", {
    place: (file === undefined ? files : [file]).map(({ path }) => plainName(path)).join(", "),
    what,
    advice: "declare the columns to read with read.schema",
  });
}

/** The engine's number of a malformed line may be the next one. So this looks for the first line that is no JSON. */
async function lineIn({ form, source }: JsonFile, position: RowPosition): Promise<number | undefined> {
  if (form !== "newline_delimited") return undefined;
  if (position.counts === "rows") return await lineOfRow(source, position, linesOnly);
  let line = 0;
  for await (const lines of readTextLines({ path: source, start: 0, end: undefined })) {
    const bad = lines.findIndex((text) => text.trim() !== "" && !isJson(text));
    if (bad >= 0) return line + bad + 1;
    line += lines.length;
  }
  return undefined;
}

const linesOnly: RowSyntax = { separator: "", quote: "", comment: "", firstLines: 0, hasBlankRows: false };

interface LookOptions {
  readonly scan: ScanNode;
  readonly copies: TextCopies;
  readonly signal: AbortSignal | undefined;
  readonly isFirst: boolean;
}

async function lookAt(file: ScanFile, { scan, copies, signal, isFirst }: LookOptions): Promise<JsonFile> {
  const encoding = scan.options["encoding"] as string | undefined;
  let bytesMax = isFirst ? sampleBytes : otherSampleBytes;
  let sample = await readSample(file, { bytesMax, signal, encoding });
  let { form, values } = readJsonStart(sample.text);
  while (values.length === 0 && !sample.isWhole && bytesMax < sampleBytesMax) {
    bytesMax *= 4;
    sample = await readSample(file, { bytesMax, signal, encoding });
    ({ form, values } = readJsonStart(sample.text));
  }
  const objects = values.filter(isObject);
  // Other values are a column of their own.
  const isPlain = scan.schema === undefined && objects.length === 0 && values.length > 0;
  const rows = isPlain ? values.map((json) => ({ json })) : objects;
  const type = scan.schema && ({ kind: "struct", fields: scan.schema } as const);
  const hasLongNumbers = type !== undefined && (needsDigits(type) || hasRoundedNumber(objects, type, sample.text));
  const needsCopy = sample.encoding !== "utf-8" || sample.isMarked || hasLongNumbers;
  const source = needsCopy
    ? await copies.copyOf(file, {
        encoding: sample.encoding,
        quotesNumbers: hasLongNumbers ? { type, form } : undefined,
      })
    : file.source;
  return {
    ...file,
    source,
    form,
    rows,
    isWhole: sample.isWhole,
    isPlain,
    pointKeys: scan.schema === undefined ? keysWithPoint(sample.text) : new Set(),
    objectBytesMax: lineBytesOf(file, copies.traitsOf(file)),
  };
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function noObjects(files: readonly ScanFile[]): Error {
  return readError("unreadable", {
    place: files.map(({ path }) => plainName(path)).join(", "),
    what: "no JSON object was found at the start of the file",
    advice: "write one object per line or an array of objects, or declare the columns with read.schema",
  });
}

interface UnionParts {
  readonly scan: ScanNode;
  readonly schema: Schema;
  readonly partitions: readonly PartitionColumn[];
}

/** Returns the rows of files. Neighbours with the same form are read together. */
function unionOf(files: readonly JsonFile[], parts: UnionParts): string {
  const groups: { readonly file: JsonFile; readonly list: JsonFile[] }[] = [];
  for (const file of files) {
    const last = groups.at(-1);
    if (
      last?.file.form === file.form &&
      last.file.isPlain === file.isPlain &&
      last.file.objectBytesMax === file.objectBytesMax
    ) {
      last.list.push(file);
    } else groups.push({ file, list: [file] });
  }
  const relations = groups.map(({ file, list }) => readJson(file, list, parts));
  return relations.length === 1
    ? (relations[0] ?? "")
    : `(${relations.map((one) => `SELECT * FROM ${one}`).join(" UNION ALL ")})`;
}

function readJson(
  { form, isPlain, objectBytesMax }: JsonFile,
  files: readonly JsonFile[],
  { scan, schema, partitions }: UnionParts,
): string {
  const { mode } = scan.options;
  const size = objectBytesMax === undefined ? [] : [`maximum_object_size = ${objectBytesMax}`];
  const sources = files.map(({ source }) => plainName(source));
  const { items, options } = partitionSelect(partitions, { files, stored: schema });
  const shared = [`format = '${form}'`, ...size, ...options];
  const isNested = schema.some(({ type }) => rawType(type) !== "VARCHAR");
  const isTolerant = (mode === "permissive" || mode === "dropMalformed") && form === "newline_delimited";
  if (isTolerant) shared.push("ignore_errors = true");
  if (mode === "dropMalformed" && (isTolerant || (isNested && !isPlain))) {
    // Only whole objects say which of them are malformed.
    const valueOf = ({ name, type }: Schema[number]): string =>
      rawType(type) === "VARCHAR"
        ? `(${memberOf("json", name)}->>'$')`
        : `TRY_CAST(${memberOf("json", name)} AS ${rawType(type)})`;
    const columns = schema.map((field) => `${valueOf(field)} AS ${sqlName(field.name)}`);
    const fitting = schema
      .filter(({ type }) => rawType(type) !== "VARCHAR")
      .map(({ name, type }) => ` AND ${hasRawType(memberOf("json", name), type)}`);
    const objects = `read_json_objects(${[fileList(sources), ...shared].join(", ")})`;
    return `(SELECT ${[...columns, ...items].join(", ")} FROM ${objects} WHERE json IS NOT NULL${fitting.join("")})`;
  }
  const columns = schema.map(({ name, type }) => `${sqlName(name)}: ${sqlText(rawType(type))}`);
  const rows = `read_json(${[
    fileList(sources),
    "auto_detect = false",
    // The engine needs a column, also if the names of the directories have all values.
    `columns = {${columns.join(", ") || "tutti_none: 'VARCHAR'"}}`,
    ...(isPlain ? ["records = 'false'"] : []),
    ...shared,
  ].join(", ")})`;
  return items.length === 0 ? rows : `(SELECT *, ${items.join(", ")} FROM ${rows})`;
}
