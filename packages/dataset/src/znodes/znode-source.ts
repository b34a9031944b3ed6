import { isUtf8 } from "node:buffer";
import { DatasetError } from "../base/dataset-error.ts";
import { struct, t, type Int, type Struct } from "../frame/columns/schema.ts";
import { perQuery } from "../streaming/per-query.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { timestamp, type Timestamp } from "../values/values.ts";
import { News } from "../streaming/sources/news.ts";
import type { StreamSource } from "../frame/streams/stream-source.ts";
import { hasCode, markerName, repeated, type ZnodeClient, type ZnodeData } from "./znode-client.ts";

/** The columns of {@link znodeSource}. `value` is the data of a child as text. */
export type ZnodeShape = {
  /** Name of the child. */
  readonly name: string;
  /** Its data as UTF-8. */
  readonly value: string;
  /** Version of its data. */
  readonly version: Int;
  /** Time of the last write of its data. */
  readonly changedAt: Timestamp;
};

/** Declares the columns of {@link znodeSource}. */
export const znodeColumns: Struct<ZnodeShape> = struct({
  name: t.string,
  value: t.string,
  version: t.int,
  changedAt: t.timestamp,
});

type ZnodeSource = StreamSource<ZnodeOffset> & { readonly columns: Struct<ZnodeShape> };

type Child = readonly [name: string, node: ZnodeData];

/** The rows are in the log of the query, because a node may have other data when a batch is repeated. */
interface ZnodeOffset {
  /** All changes up to this zxid are read. */
  readonly zxid: string;
  /** Later changes that are read, by the name of the child. */
  readonly ahead: Readonly<Record<string, string>>;
  /** The node whose children are read, and the number of changes that were left. Earlier releases have not stored them. */
  readonly path?: string;
  readonly lag?: number;
  readonly rows: readonly {
    readonly name: string;
    readonly value: string;
    /** The data in base64, if it is not valid UTF-8. */
    readonly bytes?: string;
    readonly version: number;
    readonly changedAtMs: number;
  }[];
}

/** Options of a stream from znodes. */
export interface ZnodeSourceOptions {
  /**
   * True to delete the nodes of a batch when they will never be read again. Use it for nodes that other programs create as a
   * queue. Default: false.
   */
  readonly deletesRead?: boolean;
}

/** After this number of single changes, all children are read again, so that the offset gets short. */
const aheadMax = 1_000;

/** Maximum size of the names and data in one batch, unless a single transaction has changed more. */
const batchBytesMax = 4 * 1024 * 1024;

/** How many nodes are read at once. */
const readsMax = 64;

const checkSourceOptions: OptionChecker<ZnodeSourceOptions> = optionChecker<ZnodeSourceOptions>(
  { deletesRead: true },
  { bare: "deletesRead", flags: ["deletesRead"] },
);

/**
 * Reads the children of a node: first all of them, then each child that is created or changed. If a child changes several times
 * between two batches, only its latest data is a row.
 */
export function znodeSource(
  client: ZnodeClient,
  path: string,
  { deletesRead }?: ZnodeSourceOptions,
): StreamSource<ZnodeOffset> & { readonly columns: Struct<ZnodeShape> };
export function znodeSource(client: ZnodeClient, path: string, options?: ZnodeSourceOptions): ZnodeSource {
  const { deletesRead = false } = checkSourceOptions("znodeSource", options);
  return perQuery(() => sourceOfQuery(client, path, deletesRead));
}

function sourceOfQuery(client: ZnodeClient, path: string, deletesRead: boolean): ZnodeSource {
  const closing = new AbortController();
  /** Names of the children that have changed; undefined: all must be read. */
  let changed: Set<string> | undefined;
  const wake = new News();
  let failure: { readonly error: unknown } | undefined;
  const follow = async (): Promise<void> => {
    for await (const change of client.watch(path, { initial: true, recursive: true, signal: closing.signal })) {
      const [name = ""] = change.path.slice(path === "/" ? 1 : path.length + 1).split("/");
      if (change.type === "resync") changed = undefined;
      else if (name !== "") changed?.add(name);
      wake.notify();
    }
  };
  const readChild = async (name: string): Promise<readonly Child[]> => {
    try {
      return [[name, await client.get(`${path === "/" ? "" : path}/${name}`)]];
    } catch (thrown) {
      if (hasCode(thrown, "no-node")) return [];
      throw thrown;
    }
  };
  const unread = async (names: readonly string[], after: ZnodeOffset | undefined): Promise<Child[]> => {
    const all: Child[] = [];
    for (let first = 0; first < names.length; first += readsMax) {
      all.push(...(await Promise.all(names.slice(first, first + readsMax).map(readChild))).flat());
    }
    return all.filter((child) => !isMarker(child) && !isRead(after, child[0], child[1].stat.mzxid));
  };
  /** Changes that have been fetched and are in no batch yet, oldest first. No change up to `zxid` is missing. */
  let fetched: { readonly zxid: bigint; readonly children: readonly Child[] } = { zxid: 0n, children: [] };
  const fetch = async (after: ZnodeOffset | undefined): Promise<typeof fetched> => {
    wake.clear();
    const known = Object.keys(after?.ahead ?? {}).length > aheadMax ? undefined : changed;
    // Only if all children are read, nothing up to the latest change is missing.
    const zxid = known === undefined || after === undefined ? client.lastZxid : BigInt(after.zxid);
    // Changes during the reads belong to the next batch.
    changed = new Set();
    const names = [...(known !== undefined && after !== undefined ? known : await client.children(path))].sort();
    const children = await unread(names, after);
    return { zxid, children: children.sort(([, left], [, right]) => Number(left.stat.mzxid - right.stat.mzxid)) };
  };
  return {
    isReplayable: true,
    columns: znodeColumns,
    location: `znode:${path}`,
    async open() {
      await repeated(() => client.ensurePath(path));
      follow().catch((error: unknown) => {
        if (closing.signal.aborted) return;
        failure = { error };
        wake.notify();
      });
    },
    async latest(after) {
      if (failure !== undefined) throw failure.error;
      if ((after?.path ?? path) !== path) {
        const remedy = `use another checkpoint directory for ${path}`;
        throw new DatasetError(
          "schema-mismatch",
          `the checkpoint belongs to a query on the znode ${after?.path}; ${remedy}`,
        );
      }
      if (fetched.children.length === 0) fetched = await fetch(after);
      const count = batchSizeOf(fetched.children);
      const news = fetched.children.slice(0, count).sort(([left], [right]) => (left < right ? -1 : 1));
      if (news.length === 0) return undefined;
      fetched = { ...fetched, children: fetched.children.slice(count) };
      const nextZxid = fetched.children[0]?.[1].stat.mzxid;
      const zxid = nextZxid === undefined || nextZxid > fetched.zxid ? fetched.zxid : nextZxid - 1n;
      const ahead = [
        ...Object.entries(after?.ahead ?? {}),
        ...news.map(([name, { stat }]) => [name, String(stat.mzxid)] as const),
      ];
      return {
        zxid: String(zxid),
        path,
        lag: fetched.children.length,
        ahead: Object.fromEntries(ahead.filter(([, mzxid]) => BigInt(mzxid) > zxid)),
        rows: news.map(([name, { data, stat }]) => ({
          name,
          value: new TextDecoder().decode(data),
          ...(!isUtf8(data) && { bytes: Buffer.from(data).toString("base64") }),
          version: stat.version,
          changedAtMs: Number(stat.mtime),
        })),
      };
    },
    read: async (_after, { rows }, batch) =>
      rows.flatMap(({ changedAtMs, bytes, ...row }) => {
        const place = `the znode ${path}/${row.name}`;
        const error = (): Error => new DatasetError("invalid-value", `${place} has invalid UTF-8`);
        if (
          bytes !== undefined &&
          batch?.tolerates({ place, content: Buffer.from(bytes, "base64"), error: error() }) === false
        )
          return [];
        return [{ ...row, changedAt: timestamp(BigInt(changedAtMs) * 1000n) }];
      }),
    backlog: ({ zxid, lag = 0 }) => ({ lag, order: "none", offset: { zxid } }),
    lag: async (after) => (await unread(await client.children(path), after)).length,
    changed: (signal) => wake.changed(signal),
    async forget({ rows }) {
      if (!deletesRead) return;
      for (const { name, version } of rows) {
        await repeated(() => client.delete(`${path}/${name}`, { version })).catch((thrown: unknown) => {
          // The node has changed since, or somebody else has deleted it.
          if (!hasCode(thrown, "no-node") && !hasCode(thrown, "bad-version")) throw thrown;
        });
      }
    },
    async close() {
      closing.abort();
    },
  };
}

/** Returns the number of children in the next batch. The changes of one transaction stay together. */
function batchSizeOf(children: readonly Child[]): number {
  let bytes = 0;
  const count = children.findIndex(([name, { data, stat }], index) => {
    bytes += name.length + data.length + 64;
    return index > 0 && bytes > batchBytesMax && stat.mzxid !== children[index - 1]?.[1].stat.mzxid;
  });
  return count === -1 ? children.length : count;
}

/** True for the child in which `znodeSink` keeps its last batch. */
function isMarker([name, { data }]: Child): boolean {
  return name === markerName && /^(\S+ -?\d+)?$/.test(new TextDecoder().decode(data));
}

function isRead(offset: ZnodeOffset | undefined, name: string, mzxid: bigint): boolean {
  return offset !== undefined && (mzxid <= BigInt(offset.zxid) || offset.ahead[name] === String(mzxid));
}
