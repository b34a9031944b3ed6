import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { timestamp } from "../frame/rows/values.ts";
import { News } from "../streaming/sources/news.ts";
import type { StreamSource } from "../streaming/stream-source.ts";
import { hasCode, repeated, type ZnodeClient, type ZnodeData } from "./znode-client.ts";

/** The rows are in the log of the query, because a node may have other data when a batch is repeated. */
interface ZnodeOffset {
  /** All changes up to this zxid are read. */
  readonly zxid: string;
  /** Later changes that are read, by the name of the child. */
  readonly ahead: Readonly<Record<string, string>>;
  readonly rows: readonly {
    readonly name: string;
    readonly value: string;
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
): StreamSource<ZnodeOffset>;
export function znodeSource(
  client: ZnodeClient,
  path: string,
  options?: ZnodeSourceOptions,
): StreamSource<ZnodeOffset> {
  const { deletesRead = false } = checkSourceOptions("znodeSource", options);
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
  const readChild = async (name: string): Promise<readonly (readonly [name: string, node: ZnodeData])[]> => {
    try {
      return [[name, await client.get(`${path === "/" ? "" : path}/${name}`)]];
    } catch (thrown) {
      if (hasCode(thrown, "no-node")) return [];
      throw thrown;
    }
  };
  return {
    isReplayable: true,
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
      wake.clear();
      const known = Object.keys(after?.ahead ?? {}).length > aheadMax ? undefined : changed;
      // Only if all children are read, nothing up to the latest change is missing.
      const zxid = known === undefined || after === undefined ? client.lastZxid : BigInt(after.zxid);
      // Changes during the reads belong to the next batch.
      changed = new Set();
      const names = [...(known !== undefined && after !== undefined ? known : await client.children(path))].sort();
      const nodes: (readonly [name: string, node: ZnodeData])[] = [];
      for (let first = 0; first < names.length; first += readsMax) {
        nodes.push(...(await Promise.all(names.slice(first, first + readsMax).map(readChild))).flat());
      }
      const news = nodes.filter(([name, { stat }]) => !isRead(after, name, stat.mzxid));
      if (news.length === 0) return undefined;
      const ahead = [
        ...Object.entries(after?.ahead ?? {}),
        ...news.map(([name, { stat }]) => [name, String(stat.mzxid)] as const),
      ];
      return {
        zxid: String(zxid),
        ahead: Object.fromEntries(ahead.filter(([, mzxid]) => BigInt(mzxid) > zxid)),
        rows: news.map(([name, { data, stat }]) => ({
          name,
          value: new TextDecoder().decode(data),
          version: stat.version,
          changedAtMs: Number(stat.mtime),
        })),
      };
    },
    read: async (_after, { rows }) =>
      rows.map(({ changedAtMs, ...row }) => ({ ...row, changedAt: timestamp(BigInt(changedAtMs) * 1000n) })),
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

function isRead(offset: ZnodeOffset | undefined, name: string, mzxid: bigint): boolean {
  return offset !== undefined && (mzxid <= BigInt(offset.zxid) || offset.ahead[name] === String(mzxid));
}
