import { parseArgs } from "node:util";
import { warnOfOtherOwner } from "@tutti/consensus/internal";
import { hasApacheLogs, importDataDirectory } from "../server/state/import-data.ts";
import { hasData, locateConfiguredData } from "../server/state/locate-data.ts";
import { describeState } from "./describe-state.ts";
import { exitCodes } from "./exit-codes.ts";
import { readConfig } from "./read-config.ts";

type Print = (text: string) => void;

const importHelp = `usage: tutti-coord import SOURCE --config zoo.cfg [--log-source DIR] [--snapshot-only] [--raise-epoch N]

Imports the data of Apache ZooKeeper, or a backup, into the data directory of zoo.cfg. The server must not be running,
and its data directory must be empty. SOURCE is ZooKeeper's dataDir. Its logs are read from --log-source, else from the
dataLogDir of zoo.cfg if that has some, else from SOURCE. For an ensemble, import the same SOURCE for each server before you
start the first one. Fails if data is missing. --snapshot-only imports a snapshot without the changes since then.
--raise-epoch N adds N to the epoch of new zxids, so that fencing tokens exceed those issued after the backup. Use the same
N for all servers. Default 1000000.
`;

/** Returns the exit code. Throws `invalid-options` if the data directory is not configured. */
export async function runImport(given: readonly string[], print: Print): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...given],
    options: {
      config: { type: "string" },
      "log-source": { type: "string" },
      "snapshot-only": { type: "boolean" },
      "raise-epoch": { type: "string" },
      help: { type: "boolean" },
    },
    allowPositionals: true,
  });
  const [source] = positionals;
  if (values.help === true || source === undefined || positionals.length > 1 || values.config === undefined) {
    print(importHelp);
    return values.help === true ? exitCodes.ok : exitCodes.usage;
  }
  const epochs = values["raise-epoch"];
  if (epochs !== undefined && !/^\d+$/.test(epochs))
    throw new TypeError(`--raise-epoch must be a non-negative integer, got ${epochs}`);
  const configured = await readConfig(values.config, process.env);
  const { dataLogDir, zooDataDir } = configured;
  const hasLogs = dataLogDir !== undefined && (await hasApacheLogs(dataLogDir));
  const logSource = values["log-source"] ?? (hasLogs ? dataLogDir : undefined);
  const located = configured.options.dataDir ?? zooDataDir;
  // Do not write where ZooKeeper still keeps its logs. The server finds the data where it lies.
  const dataDir = hasLogs && !(await hasData(located)) ? await locateConfiguredData(zooDataDir, undefined) : located;
  await warnOfOtherOwner(dataDir, (message) => print(`warning: ${message}\n`));
  const imported = await importDataDirectory({
    source,
    dataDir,
    snapshotOnly: values["snapshot-only"] === true,
    ...(epochs !== undefined && { raiseEpoch: Number(epochs) }),
    ...(logSource === undefined ? {} : { logSource }),
    ...(configured.kind === "member" ? { id: configured.options.id, servers: configured.servers } : {}),
  });
  print(`${describeState(imported.nodeCount, imported.sessionCount, imported.lastZxid)} imported into ${dataDir}\n`);
  return exitCodes.ok;
}
