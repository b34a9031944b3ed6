import { openReader } from "../../files/read-file.ts";
import type { ByteRange, RemoteCopy } from "../../files/remote-copies.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { fetchRanges, type WantedRanges } from "./fetch-ranges.ts";
import {
  fileList,
  type ColumnFetchOptions,
  type FilePart,
  type RemoteBytes,
  type RowSpan,
  type ScanFile,
} from "./scan-format.ts";

/** Bytes at the end of a file that are read first. Most footers are shorter. */
const tailBytes = 64 * 1024;
/** Smaller files are brought whole. */
export const wholeBytesMax: number = 1024 * 1024;
/** Length of the footer, and the letters PAR1. */
const endBytes = 8;
/** Files whose footers are read at once. */
const filesAtOnce = 16;

/** Brings the footers of files in other stores to this machine. They say where the columns are. */
export async function fetchFooters(files: readonly ScanFile[], signal: AbortSignal | undefined): Promise<void> {
  const remote = files.flatMap(({ remote: copy }) => copy ?? []);
  for (let first = 0; first < remote.length; first += filesAtOnce) {
    await Promise.all(remote.slice(first, first + filesAtOnce).map((copy) => fetchFooter(copy, signal)));
  }
}

async function fetchFooter(copy: RemoteCopy, signal: AbortSignal | undefined): Promise<void> {
  const { bytes } = copy.version;
  const tail = { start: bytes <= wholeBytesMax ? 0 : bytes - tailBytes, end: bytes };
  await copy.fetch([tail], { signal });
  const footerStart = bytes - endBytes - (await footerLength(copy.path, bytes));
  if (footerStart < tail.start) await copy.fetch([{ start: Math.max(0, footerStart), end: tail.start }], { signal });
}

async function footerLength(path: string, bytes: number): Promise<number> {
  if (bytes < endBytes) return 0;
  const file = await openReader(path);
  try {
    return (await file.read(bytes - endBytes, endBytes)).readUInt32LE(0);
  } finally {
    await file.close();
  }
}

/** Brings the columns that a query reads to this machine, with the filters that let the engine skip rows. */
export async function fetchColumns(
  files: readonly ScanFile[],
  columns: readonly string[],
  { engine, excluded, spans, ...options }: ColumnFetchOptions,
): Promise<void> {
  const names = new Set(columns.map((name) => name.toLowerCase()));
  const wanted: WantedRanges[] = [];
  for (const { path, remote: copy, bytes } of files) {
    if (copy === undefined || bytes <= wholeBytesMax || excluded?.has(path) === true) continue;
    wanted.push({ copy, ranges: await rangesOf(copy.path, { engine, bytes, names, rows: spans?.get(path) }) });
  }
  await fetchRanges(wanted, options);
}

/** Returns the bytes that a task needs of a file: the footer, and its columns in the row groups with its rows. */
export async function bytesForTask(
  { remote: copy, bytes }: ScanFile & { readonly remote: RemoteCopy },
  { engine, columns, rows }: FilePart,
): Promise<RemoteBytes> {
  if (bytes <= wholeBytesMax) return { copy, ranges: [{ start: 0, end: bytes }] };
  const names = new Set(columns.map((name) => name.toLowerCase()));
  const footer = { start: bytes - endBytes - (await footerLength(copy.path, bytes)), end: bytes };
  return { copy, ranges: [footer, ...(await rangesOf(copy.path, { engine, bytes, names, rows }))] };
}

type Chunk = readonly [
  path: string,
  start: bigint,
  length: bigint,
  filterStart: bigint | null,
  filterLength: bigint | null,
  firstRow: number,
  rowCount: number,
];

interface RangeOptions {
  readonly engine: EngineConnection;
  readonly bytes: number;
  readonly names: ReadonlySet<string>;
  /** undefined: all rows. */
  readonly rows?: readonly RowSpan[] | undefined;
}

async function rangesOf(
  path: string,
  { engine, bytes, names, rows = [{ from: 0, to: Infinity }] }: RangeOptions,
): Promise<ByteRange[]> {
  const start = "least(data_page_offset, coalesce(nullif(dictionary_page_offset, 0), data_page_offset))";
  const firstRow =
    "(sum(row_group_num_rows) OVER (PARTITION BY column_id ORDER BY row_group_id) - row_group_num_rows)::DOUBLE";
  const chunks = (await engine.rows(
    `SELECT path_in_schema, ${start}, total_compressed_size, bloom_filter_offset, bloom_filter_length, ${firstRow}, row_group_num_rows::DOUBLE FROM parquet_metadata(${fileList([path])})`,
  )) as readonly Chunk[];
  const wanted = chunks.filter(([name, , , , , first, count]) => {
    const hasRows = rows.some(({ from, to }) => first < to && first + count > from);
    return hasRows && isWanted(name.toLowerCase(), names);
  });
  return wanted.flatMap(([, from, length, filterStart, filterLength]) => {
    const chunk = { start: Number(from), end: Number(from + length) };
    if (filterStart === null) return [chunk];
    // Older writers do not tell the length of a filter. It ends before the footer.
    const end = filterLength === null ? bytes : Number(filterStart + filterLength);
    return [chunk, { start: Number(filterStart), end }];
  });
}

/** A nested value has the names of its levels, such as `address, city`. */
function isWanted(path: string, names: ReadonlySet<string>): boolean {
  if (names.has(path)) return true;
  return [...names].some((name) => path.startsWith(`${name}, `));
}
