import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { CoordError } from "../coord-error.ts";
import { hasApacheLogs, importDataDirectory } from "../server/import-data.ts";
import { hasData, locateConfiguredData } from "../server/locate-data.ts";
import { exitCodes } from "./exit-codes.ts";
import { readConfig } from "./read-config.ts";

type Print = (text: string) => void;

const importHelp = `usage: tutti-coord import SOURCE --config zoo.cfg [--log-source DIR] [--snapshot-only]

Imports the data of Apache ZooKeeper, or a backup, into the data directory of zoo.cfg. The server must not be running,
and its data directory must be empty. SOURCE is ZooKeeper's dataDir. Its logs are read from --log-source, else from the
dataLogDir of zoo.cfg if that has some, else from SOURCE. For an ensemble, import the same SOURCE for each server before you
start the first one. Fails if data is missing. --snapshot-only imports a snapshot without the changes since then.
`;

const backupHelp = `usage: tutti-coord backup DIRECTORY --admin http://host:port --auth digest:super:password

Writes all nodes and sessions of a running server into DIRECTORY. Use DIRECTORY as the SOURCE of \`import\`, or as the
data directory of Apache ZooKeeper. The server needs admin.serverPort and a superuser.
`;

/** Returns the exit code. Throws `invalid-options` if the data directory is not configured. */
export async function runImport(given: readonly string[], print: Print): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...given],
    options: {
      config: { type: "string" },
      "log-source": { type: "string" },
      "snapshot-only": { type: "boolean" },
      help: { type: "boolean" },
    },
    allowPositionals: true,
  });
  const [source] = positionals;
  if (values.help === true || source === undefined || positionals.length > 1 || values.config === undefined) {
    print(importHelp);
    return values.help === true ? exitCodes.ok : exitCodes.usage;
  }
  const configured = await readConfig(values.config, process.env);
  const { dataLogDir, zooDataDir } = configured;
  const hasLogs = dataLogDir !== undefined && (await hasApacheLogs(dataLogDir));
  const logSource = values["log-source"] ?? (hasLogs ? dataLogDir : undefined);
  const located = configured.options.dataDir ?? zooDataDir;
  // Do not write where ZooKeeper still keeps its logs. The server finds the data where it lies.
  const dataDir = hasLogs && !(await hasData(located)) ? await locateConfiguredData(zooDataDir, undefined) : located;
  const imported = await importDataDirectory({
    source,
    dataDir,
    snapshotOnly: values["snapshot-only"] === true,
    ...(logSource === undefined ? {} : { logSource }),
    ...(configured.kind === "member" ? { id: configured.options.id, servers: configured.servers } : {}),
  });
  const zxid = `0x${imported.lastZxid.toString(16)}`;
  print(
    `${imported.nodeCount} nodes and ${imported.sessionCount} sessions up to zxid ${zxid} imported into ${dataDir}\n`,
  );
  return exitCodes.ok;
}

async function fetchSnapshot(admin: string, authorization: string): Promise<Response> {
  const response = await fetch(new URL("/commands/snapshot", admin), { headers: { authorization } }).catch(
    (cause: unknown) => {
      throw new CoordError("connection-lost", `no response from ${admin}`, { cause });
    },
  );
  if (response.ok) return response;
  const why = response.status === 403 || response.status === 401 ? "auth-failed" : "unimplemented";
  throw new CoordError(why, `${admin} responded with status ${response.status}: ${(await response.text()).trim()}`);
}

export async function runBackup(given: readonly string[], print: Print): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...given],
    options: { admin: { type: "string" }, auth: { type: "string" }, help: { type: "boolean" } },
    allowPositionals: true,
  });
  const [directory] = positionals;
  const { admin, auth } = values;
  if (values.help === true || directory === undefined || admin === undefined || auth === undefined) {
    print(backupHelp);
    return values.help === true ? exitCodes.ok : exitCodes.usage;
  }
  const response = await fetchSnapshot(admin, auth.replace(":", " "));
  const zxid = BigInt(response.headers.get("last_zxid") ?? "0");
  const folder = join(directory, "version-2");
  await mkdir(folder, { recursive: true });
  const file = join(folder, `snapshot.${zxid.toString(16)}`);
  // Rename the file at the end, so that an incomplete one never has the final name.
  await writeFile(`${file}.tmp`, new Uint8Array(await response.arrayBuffer()), { flush: true });
  await rename(`${file}.tmp`, file);
  print(`${file}\n`);
  return exitCodes.ok;
}
