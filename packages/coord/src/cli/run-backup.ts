import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import {
  entryModesIn,
  makeDirectoryDurably,
  makePrivateDirectory,
  renameWithRetry,
  syncDirectory,
} from "@tutti/stdx/files";
import { sendHttp, silenceCode, type HttpResponse } from "@tutti/stdx/http";
import { CoordError } from "../coord-error.ts";
import {
  decodeApacheSnapshot,
  decodeApacheSnapshotFile,
  encodeApacheSnapshot,
  snapshotFileName,
} from "../core/apache/snapshot-file.ts";
import type { SnapshotState } from "../core/snapshot.ts";
import { findLaterFile } from "../server/state/import-data.ts";
import { describeState } from "./describe-state.ts";
import { exitCodes } from "./exit-codes.ts";
import { authOfEnvironment } from "./connection-flags.ts";

const backupHelp = `usage: tutti-coord backup DIRECTORY --admin http://host:port --auth digest:super:password [--allow-stale] [--timeout-ms MS]

Writes all nodes and sessions of a running server into DIRECTORY. Use DIRECTORY as the SOURCE of \`import\`, or as the
data directory of Apache ZooKeeper. The server needs admin.serverPort and a superuser. All users of a machine can read
arguments, so prefer the variable TUTTI_COORD_AUTH=super:password to --auth.

The backup has every write that was acknowledged before the command, and is verified before it gets its name.
--allow-stale accepts the data of a server that has lost its leader. --timeout-ms limits its silence, default 60000.
`;

const redirectsMax = 20;

interface AdminServer {
  readonly admin: string;
  readonly authorization: string;
  readonly silenceMsMax: number;
}

async function download(url: URL, { authorization, silenceMsMax }: AdminServer): Promise<HttpResponse> {
  return await sendHttp(url, { headers: { authorization }, silenceMsMax }).catch((cause: NodeJS.ErrnoException) => {
    const limit =
      cause.code === silenceCode ? ` for ${silenceMsMax} ms; use another server, or raise --timeout-ms` : "";
    throw new CoordError("connection-lost", `no response from ${url.origin}${limit}`, { cause });
  });
}

async function request(server: AdminServer, command: string): Promise<HttpResponse> {
  let url = new URL(`/commands/${command}`, server.admin);
  const { origin } = url;
  let response = await download(url, server);
  for (let count = 0; count < redirectsMax && response.status >= 300 && response.headers.location; count += 1) {
    url = new URL(response.headers.location, url);
    response = await download(url, url.origin === origin ? server : { ...server, authorization: "" });
  }
  const { status, body } = response;
  if (status < 300) return response;
  const why = status === 403 || status === 401 ? "auth-failed" : status === 503 ? "connection-lost" : "unimplemented";
  throw new CoordError(why, `${url.origin} responded with status ${status}: ${body.toString().trim().slice(0, 2000)}`);
}

/** Throws if a server that does not confirm its snapshots has no leader. Earlier releases send one nevertheless. */
async function checkServing(server: AdminServer): Promise<void> {
  const { body } = await request(server, "isro");
  const { error, read_only: isReadOnly } = JSON.parse(body.toString()) as {
    error?: string | null;
    read_only?: boolean;
  };
  if (!error && isReadOnly !== true) return;
  throw new CoordError(
    "connection-lost",
    `${server.admin} has no leader, so its data may be stale; use another server`,
  );
}

async function fetchState(server: AdminServer, allowsStale: boolean): Promise<SnapshotState> {
  const { headers, body } = await request(server, allowsStale ? "snapshot?stale=true" : "snapshot");
  // `slice` of a Buffer would not copy.
  const bytes = new Uint8Array(body.buffer, body.byteOffset, body.length);
  const zxid = String(headers["last_zxid"] ?? "");
  if (!/^(0x[\da-f]+|\d+)$/i.test(zxid)) {
    const start = JSON.stringify(new TextDecoder().decode(bytes.subarray(0, 200)));
    throw new CoordError(
      "malformed-record",
      `${server.admin} must be an AdminServer that sends a snapshot, got ${start}`,
    );
  }
  const { state, isBackup } = decodeApacheSnapshotFile(bytes, BigInt(zxid));
  if (!isBackup && !allowsStale) await checkServing(server);
  return state;
}

/** Writes a backup and reads it back, so that a file with the final name is complete. Returns its path. */
async function store(directory: string, state: SnapshotState): Promise<string> {
  const folder = join(directory, "version-2");
  await makePrivateDirectory(directory);
  await makeDirectoryDurably(folder, entryModesIn(directory).folder);
  const later = await findLaterFile(directory, state.lastZxid);
  if (later !== undefined)
    throw new CoordError(
      "invalid-options",
      `an import would read ${later} in place of this backup; use another directory`,
    );
  const file = join(folder, snapshotFileName(state.lastZxid));
  const temporary = `${file}.${process.pid}.tmp`;
  try {
    await writeFile(temporary, encodeApacheSnapshot(state), { flush: true, mode: entryModesIn(folder).file });
    decodeApacheSnapshot(await readFile(temporary), state.lastZxid);
    await renameWithRetry(temporary, file);
  } finally {
    await rm(temporary, { force: true });
  }
  await syncDirectory(folder);
  return file;
}

export async function runBackup(given: readonly string[], print: (text: string) => void): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...given],
    options: {
      admin: { type: "string" },
      auth: { type: "string" },
      "allow-stale": { type: "boolean" },
      "timeout-ms": { type: "string", default: "60000" },
      help: { type: "boolean" },
    },
    allowPositionals: true,
  });
  const [directory] = positionals;
  const { admin, auth = authOfEnvironment(), "timeout-ms": timeout } = values;
  if (values.help === true || directory === undefined || admin === undefined || auth === undefined) {
    print(backupHelp);
    return values.help === true ? exitCodes.ok : exitCodes.usage;
  }
  if (!/^https?:\/\//i.test(admin)) throw new TypeError(`--admin must be a URL such as http://host:8080, got ${admin}`);
  if (!/^[1-9]\d{0,8}$/.test(timeout))
    throw new TypeError(`--timeout-ms must be an integer from 1 to 999999999, got ${timeout}`);
  const server = { admin, authorization: auth.replace(":", " "), silenceMsMax: Number(timeout) };
  const state = await fetchState(server, values["allow-stale"] === true);
  const { tree, sessions, lastZxid } = state;
  print(`${await store(directory, state)}\n`);
  // Scripts read the path from standard error.
  process.stdout.write(`${describeState(tree.nodeCount, sessions.all.size, lastZxid)}\n`);
  return exitCodes.ok;
}
