import { isDeepStrictEqual } from "node:util";
import type { ConnectOptions, Session } from "@tutti/coord";
import { kinds, parseAddress, type OptionNames } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import type { ClusterAddress } from "../wire/cluster-link.ts";

export const sessionNames: OptionNames<Omit<CoordOptions, "coord">> = {
  sessionTimeoutMs: kinds.duration,
  coordOptions: kinds.object,
};

/** Folder of the cluster in the coordination service, if the connect string names none. */
const defaultRoot = "/tutti";

/** Address of the coordination service: an ensemble of Tutti or of Apache ZooKeeper. */
export interface CoordOptions {
  /** Servers and the folder of the cluster, such as `zk1:2181,zk2:2181/tutti`. Default folder: `/tutti`. */
  readonly coord: string;
  /** How long a process may be unreachable before others take over. Default: 10,000. */
  readonly sessionTimeoutMs?: number;
  /**
   * Other options of `connect` in `@tutti/coord`: credentials, TLS. With a login, `acl` defaults to `acls.creatorOnly`.
   */
  readonly coordOptions?: Omit<ConnectOptions, "sessionTimeoutMs" | "signal" | "chroot">;
}

/** A process's session with the coordination service, and the paths of the cluster there. */
export interface CoordPlace {
  readonly session: Session;
  /** Election of the masters, compatible with Curator's leader latch. The node of each master holds its address. */
  readonly masters: string;
  /** One ephemeral node for each worker. */
  readonly workers: string;
  /** The log of the masters. */
  readonly log: string;
  /** Bodies and results of detached jobs. */
  readonly blobs: string;
}

/**
 * Imports the optional peer, which clusters without a coordination service do not need. Call it before a retry loop, so
 * that a missing package does not pass for an outage.
 */
export async function loadCoord(): Promise<Pick<typeof import("@tutti/coord"), "acls" | "connect">> {
  try {
    return await import("@tutti/coord");
  } catch (cause) {
    const what =
      "a cluster with a coordination service requires the package @tutti/coord; run npm install @tutti/coord";
    throw new RuntimeError("invalid-argument", what, { cause });
  }
}

/**
 * Opens a session and creates the folders. Only a master restricts them to its login, because the login of a driver or
 * a command could lock the members out.
 */
export async function openCoord(
  options: CoordOptions,
  signal: AbortSignal,
  { isMaster = false }: { readonly isMaster?: boolean } = {},
): Promise<CoordPlace> {
  const { hosts, root } = splitConnectString(options.coord);
  const { acls, connect } = await loadCoord();
  const { sessionTimeoutMs = 10_000, coordOptions } = options;
  const hasLogin = coordOptions?.sasl !== undefined || coordOptions?.auth?.some(({ scheme }) => scheme === "digest");
  const acl = coordOptions?.acl ?? (hasLogin === true ? acls.creatorOnly : undefined);
  // A member ends all that belongs to an expired session, and then opens the next one itself.
  const session = await connect(hosts, {
    ...coordOptions,
    ...(acl && { acl }),
    sessionTimeoutMs,
    signal,
    renew: false,
  });
  try {
    const folders = {
      masters: `${root}/masters`,
      workers: `${root}/workers`,
      log: `${root}/log`,
      blobs: `${root}/blobs`,
    };
    const place = { session, ...folders };
    // Other programs may use the parents of the root.
    if (hasLogin === true && coordOptions?.acl === undefined && root.lastIndexOf("/") > 0)
      await session.ensurePath(root.slice(0, root.lastIndexOf("/")), { acl: acls.open, signal });
    const aclOfFolders = (isMaster ? acl : coordOptions?.acl) ?? acls.open;
    for (const path of Object.values(folders)) await session.ensurePath(path, { acl: aclOfFolders, signal });
    if (isMaster && acl !== undefined) {
      const isRootOwn = (await session.children(root, { signal })).every((name) => Object.hasOwn(folders, name));
      for (const path of [...(isRootOwn ? [root] : []), ...Object.values(folders)]) {
        // An ACL that an operator has set stays.
        const { acl: present } = await session.getAcl(path, { signal });
        if (isDeepStrictEqual(present, acls.open)) await session.setAcl(path, acl, { signal });
      }
    }
    return place;
  } catch (thrown) {
    await session.close();
    throw thrown;
  }
}

/** Returns the first server of a connect string. */
export function firstServerOf({ coord }: CoordOptions): ClusterAddress | undefined {
  return parseAddress(splitConnectString(coord).hosts.split(",")[0]?.trim() ?? "", 2181);
}

/** Returns the name of a worker, which follows from the name of its node. */
export function workerNameOf(node: string): string {
  return `w${Number(node.slice(-10))}`;
}

/** True if a name has the form of {@link workerNameOf}. */
export function isMemberName(worker: string): boolean {
  return /^w\d+$/.test(worker);
}

const finalStates: ReadonlySet<Session["state"]> = new Set(["expired", "refused", "closed"]);

/** Returns a signal that aborts when the session has ended, and its ephemeral nodes with it. */
export function endOf({ session }: CoordPlace): AbortSignal {
  const controller = new AbortController();
  const check = (): void => {
    if (!finalStates.has(session.state)) return;
    session.events.off("state", check);
    const what = `the session with the coordination service is ${session.state}`;
    controller.abort(new RuntimeError("worker-lost", what));
  };
  session.events.on("state", check);
  check();
  return controller.signal;
}

function splitConnectString(coord: string): { hosts: string; root: string } {
  const slash = coord.indexOf("/");
  const hosts = slash < 0 ? coord : coord.slice(0, slash);
  const root = slash < 0 ? defaultRoot : coord.slice(slash).replace(/\/+$/, "");
  if (hosts === "") {
    throw new RuntimeError("invalid-argument", `coord must be host:port/folder, got ${JSON.stringify(coord)}`);
  }
  return { hosts, root: root === "" ? defaultRoot : root };
}
