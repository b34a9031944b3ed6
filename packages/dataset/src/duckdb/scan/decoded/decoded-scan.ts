import path from "node:path";
import { throwIfAborted } from "../../../base/aborted.ts";
import { DatasetError } from "../../../base/dataset-error.ts";
import { hideSecrets } from "../../../base/hide-secrets.ts";
import { localFiles } from "../../../files/local-files.ts";
import { baseName, plainName } from "../../../files/location.ts";
import { openReader } from "../../../files/read-file.ts";
import { invalidKeys } from "../../../formats/json/json-keys.ts";
import { RowBuffer, type SizedRows } from "../../../frame/computed/row-buffer.ts";
import { commonCellType } from "../../../formats/excel/excel-cells.ts";
import { loadFormat } from "../../../formats/load-format.ts";
import type { FormatFile, OpenedRows } from "../../../formats/row-format.ts";
import { mainLayout } from "../../../formats/text/odd-rows.ts";
import { plainFormat } from "../../../plan/functions/codecs/text-format.ts";
import { withUsualNan } from "../../../plan/functions/codecs/value-words.ts";
import { nullType, someType, stringType, type Schema } from "../../../plan/types/data-type.ts";
import { sqlError, sqlType } from "../../../plan/functions/sql-type.ts";
import type { PeerFormat, ScanNode } from "../../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../../plan/nodes/read-settings.ts";
import { emptySql, parquetColumns } from "../../sql/exchange-columns.ts";
import { exchangeFormat } from "../../stages/parquet-pieces.ts";
import { writeRowFile } from "../../stored/write-row-file.ts";
import { toEngineType } from "../../values/engine-type.ts";
import { convertStored } from "../convert-stored.ts";
import { noRows } from "../csv/csv-scan.ts";
import { readCall } from "../parquet/parquet-footers.ts";
import { mergedType } from "../parquet/parquet-layout.ts";
import { partitionColumns, withPartitions } from "../partition-columns.ts";
import { partitionSelect } from "../partition-select.ts";
import { readError } from "../read-error.ts";
import {
  fetchSources,
  formatOfFiles,
  type ColumnFetchOptions,
  type FoundFormat,
  type ScanFile,
  type ScanTools,
} from "../scan-format.ts";
import { keepsNan, withNanFlag } from "../text-reading.ts";
import { declaredRules, wideningRules } from "../stored-rules.ts";
import { hasLegacyForm, indexOfStored, plainNode, type StoredNode } from "../stored-tree.ts";
import { unionOfRuns } from "../union-all.ts";
import { cutField, unlessCut, withCuts } from "./cut-nanos.ts";

/** A file whose source is a copy in Parquet, with the columns `c0`, `c1` … */
interface DecodedFile extends ScanFile, Omit<OpenedRows, "read"> {
  /** The number of columns of `schema` that the copy has. No query can read the others. */
  readonly copiedCount: number;
}

/**
 * Finds the columns of files that JavaScript decodes. They are united by name. A query decodes only the files that it
 * reads.
 */
export async function findDecoded(scan: ScanNode, found: readonly ScanFile[], tools: ScanTools): Promise<FoundFormat> {
  const isText = scan.format === "excel";
  const files: DecodedFile[] = [];
  // Excel keeps a lock file beside each open workbook.
  for (const one of found.filter((file) => !baseName(file.path).startsWith("~$"))) {
    const file = await openDecoded(scan, one, tools);
    if (file !== undefined) files.push(file);
  }
  if (files.length === 0) return noRows(scan, found);
  const { partitions = partitionColumns(files, scan) } = tools;
  const named = Map.groupBy(
    files.flatMap(({ schema }) => schema),
    ({ name }) => name.toLowerCase(),
  );
  const fields = [...named].flatMap(([key, own]): Schema => {
    const name = own[0]?.name ?? key;
    const types = own.map(({ type }) => type);
    const place = `${scan.paths.join(", ")}, column ${JSON.stringify(name)}`;
    if (isText && own.length < files.length) checkLacking(scan, files, name);
    if (scan.schema !== undefined)
      return [
        scan.schema.find((field) => field.name.toLowerCase() === key) ?? { name, type: nullType, nullable: true },
      ];
    const type = isText ? types.reduce(commonCellType) : mergedType(types, place);
    return [{ name, type: type.kind === "null" ? stringType : type, nullable: true }];
  });
  const read = (first: DecodedFile, run: readonly DecodedFile[]): string => {
    const { items, options } = partitionSelect(partitions, { files: run, stored: [] });
    const values = valuesOf(scan, first, fields).map((sql, index) => `${sql} AS v${index}`);
    return `(SELECT ${[...values, ...items].join(", ")} FROM ${readCall(
      run.map(({ source }) => source),
      { options },
    )})`;
  };
  const relationOf = (some: readonly DecodedFile[]): string =>
    unionOfRuns(some, ({ schema, legacyZone, nanoColumns }) => JSON.stringify([schema, legacyZone, nanoColumns]), read);
  const flagged = withNanFlag(scan, isText ? files : [], relationOf);
  return {
    ...formatOfFiles(files, flagged.relationOf, ({ lines }, { number }) => Promise.resolve(lines?.[number - 1])),
    partitions,
    strings: files.flatMap(({ strings = [] }) => strings),
    layout: mainLayout(files.map(({ layout }) => layout)),
    columns: withPartitions(
      fields.map(({ name, type }, index) => ({
        name,
        type,
        sql: faultSql(files, name) ?? `v${index}`,
        hasNoNull: false,
        isPartial: (named.get(name.toLowerCase())?.length ?? 0) < files.length,
        ...(isText && {
          format: plainFormat,
          keepsNan: flagged.keepsNan,
          sample: () =>
            files.flatMap((file) => {
              const texts = file.samples?.[indexOfStored(file.schema, name)] ?? [];
              return keepsNan(scan, file) ? texts.map(withUsualNan) : texts;
            }),
        }),
      })),
      partitions,
    ),
  };
}

/** As in CSV, later workbooks may add columns. One that lacks a column of the first one may have another table. */
function checkLacking(scan: ScanNode, files: readonly DecodedFile[], name: string): void {
  const lacking = files.find(({ schema }) => indexOfStored(schema, name) < 0);
  // A note beside the table makes a column without a name.
  const isWanted = scan.schema === undefined ? !/^column\d+$/.test(name) : indexOfStored(scan.schema, name) >= 0;
  if (lacking === undefined || lacking === files[0] || !isWanted) return;
  throw readError("schema-mismatch", {
    place: plainName(lacking.path),
    what: `the file has no column ${JSON.stringify(name)}, which the first file has`,
    advice: "read the files separately, and combine them with unionByName",
  });
}

/** Returns SQL that fails, for a column that a file cannot give. undefined: all files can. */
function faultSql(files: readonly DecodedFile[], name: string): string | undefined {
  const [fault] = files.flatMap(({ faults, schema }) => faults?.[indexOfStored(schema, name)] ?? []);
  return fault && `${sqlError("unreadable", fault)}::VARCHAR`;
}

/** The copy of a sheet has strings, which the codec of CSV converts. */
function storedFields({ format }: ScanNode, fields: Schema): Schema {
  return format === "excel" ? fields.map((field) => ({ ...field, type: stringType })) : fields;
}

function valuesOf(scan: ScanNode, decoded: DecodedFile, fields: Schema): readonly string[] {
  const { path: file, schema, legacyZone, nanoColumns = [], copiedCount } = decoded;
  const stored = storedFields(scan, schema);
  const marked = (node: StoredNode): StoredNode => ({
    ...node,
    parts: node.parts.map(marked),
    legacyZone: hasLegacyForm(node) ? legacyZone : undefined,
  });
  const nodes = stored.map(({ name, type }) => marked(plainNode(name, toEngineType(type))));
  const rules = scan.schema === undefined ? wideningRules(file) : declaredRules({ ...scan, paths: [file] });
  return storedFields(scan, fields).map(({ name, type: to }) => {
    const index = indexOfStored(nodes, name);
    const node = nodes[index];
    const from = stored[index]?.type ?? nullType;
    if (node === undefined || from.kind === "null" || to.kind === "null") return `NULL::${sqlType(to)}`;
    const value = convertStored(`CAST(c${index} AS ${sqlType(from)})`, node, { to, rules, path: [name] });
    const digit = rules.isDeclared ? -1 : nanoColumns.indexOf(node.name);
    const place = `${file}, column ${JSON.stringify(name)}`;
    return digit < 0 ? value : unlessCut(value, { digits: `c${copiedCount}`, index: digit, place });
  });
}

/** undefined: the file has no columns. */
async function openDecoded(
  scan: ScanNode,
  file: ScanFile,
  { copies, engine, signal }: ScanTools,
): Promise<DecodedFile | undefined> {
  const format = await loadFormat(scan.format as PeerFormat);
  if (file.bytes === 0)
    throw readError("unreadable", {
      place: plainName(file.path),
      what: "the file has no bytes, so it is incomplete",
      advice: "write it again, or remove it",
    });
  const { read, ...whole } = await withFile(file, signal, (own) => format.open(own, scan));
  const unread = whole.schema.filter(({ type }) =>
    someType(type, (one) => one.kind === "struct" && one.fields.length === 0),
  );

  const opened = { ...whole, schema: whole.schema.filter((field) => !unread.includes(field)) };
  if (opened.schema.length === 0) return undefined;
  const what = invalidKeys(opened.schema);
  if (what !== undefined)
    throw readError("unreadable", { place: plainName(file.path), what, advice: "rename the field" });
  // The declared types decide what the numbers of a sheet mean.
  const key = [scan.format, scan.options, scan.nullValues, scan.format === "excel" && (scan.schema ?? scan.types)];
  const copy = await copies.reserve(file, key, async (target, run) => {
    await fetchSources([file], run);
    const { nanoColumns = [] } = opened;
    const schema = [...storedFields(scan, opened.schema), ...(nanoColumns.length === 0 ? [] : [cutField])];
    await withFile(file, run.signal, (own) =>
      writeCopy(nanoColumns.length === 0 ? read(own) : withCuts((onCut) => read(own, onCut), nanoColumns), {
        ...run,
        target,
        schema,
      }),
    );
  });
  // A sheet is in memory already, and must not stay there while the next one is opened.
  if (scan.format === "excel") await copy.prepare({ engine, signal });
  const declared = !settingsOf(scan).header ? scan.schema : undefined;
  return {
    ...file,
    ...opened,
    ...copy,
    copiedCount: opened.schema.length,
    schema: [
      ...opened.schema.map((field, index) => ({ ...field, name: declared?.[index]?.name ?? field.name })),
      ...unread.map(({ name }) => ({ name, type: nullType, nullable: true })),
    ],
    ...(unread.length > 0 && {
      faults: [
        ...opened.schema.map(() => undefined),
        ...unread.map(
          ({ name }) =>
            `${plainName(file.path)}, column ${JSON.stringify(name)}: frames do not support structs without fields; drop the column`,
        ),
      ],
    }),
  };
}

async function withFile<T>(
  { path: file, bytes, remote }: ScanFile,
  signal: AbortSignal | undefined,
  use: (file: FormatFile) => Promise<T>,
): Promise<T> {
  const name = plainName(file);
  const reader = await (remote?.openRead(signal) ?? openReader(file));
  try {
    return await use({ name, bytes, reader, signal });
  } catch (cause) {
    throwIfAborted(signal);
    const [code, what] =
      cause instanceof DatasetError
        ? [cause.code, cause.plainMessage]
        : (["unreadable", (cause as Error).message] as const);
    throw new DatasetError(code, hideSecrets(what).startsWith(hideSecrets(name)) ? what : `${name}: ${what}`, {
      cause,
    });
  } finally {
    await reader.close();
  }
}

const reportEveryMs = 200;

async function writeCopy(
  batches: AsyncIterable<readonly object[]>,
  {
    target,
    schema,
    engine,
    signal,
    onProgress,
  }: ColumnFetchOptions & { readonly target: string; readonly schema: Schema },
): Promise<void> {
  const directory = path.join(path.dirname(target), "pieces");
  const pieces: string[] = [];
  const store = async (rows: SizedRows): Promise<void> =>
    void pieces.push(await writeRowFile(rows, { directory, scope: engine.scope }));
  const buffer = new RowBuffer(schema, directory, store);
  let rowsDone = 0;
  let reportedAtMs = performance.now();
  for await (const rows of batches) {
    throwIfAborted(signal);
    await buffer.append(rows);
    rowsDone += rows.length;
    if (performance.now() - reportedAtMs < reportEveryMs) continue;
    reportedAtMs = performance.now();
    onProgress?.({ share: 0, rowsDone, rowsTotal: 0 });
  }
  const { rows } = await buffer.finish(-1);
  if (rows !== undefined && rows.rowCount > 0) await store(rows);
  if (pieces.length === 1) await localFiles.rename(pieces.join(), target);
  else
    await engine.copy(
      pieces.length === 0 ? `SELECT ${parquetColumns(schema)} FROM (${emptySql(schema)})` : `FROM ${readCall(pieces)}`,
      target,
      exchangeFormat,
    );
  await localFiles.remove(directory);
}
