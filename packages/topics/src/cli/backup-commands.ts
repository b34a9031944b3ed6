import { parseArgs } from "node:util";
import { warnOfOtherOwner } from "@tutti/consensus/internal";
import { shutdownSignal } from "@tutti/stdx/server";
import { type BackupSummary, backUpTopics, restoreTopics } from "../backup/backup-api.ts";
import { invalidOptions } from "../topics-error.ts";
import { clientFlags, connectionOf, printLine, stderrLogger } from "./client-flags.ts";
import { ensembleTargetOf, serveFlags } from "./serve-options.ts";

function backupOf(command: string, [backup, ...rest]: readonly string[]): string {
  if (backup === undefined || rest.length > 0)
    throw invalidOptions(`${command} takes one argument: the directory of the backup`);
  return backup;
}

function describe({ startedAtMs, topicCount, groupCount, byteCount }: BackupSummary): string {
  return `the state of ${new Date(startedAtMs).toISOString()} (topics: ${topicCount}, groups: ${groupCount}, bytes: ${byteCount})`;
}

export async function runBackup(args: readonly string[]): Promise<boolean> {
  const { values, positionals } = parseArgs({ args: [...args], options: clientFlags, allowPositionals: true });
  const directory = backupOf("backup", positionals);
  const [address, options] = connectionOf(values);
  printLine(
    `${directory} has ${describe(await backUpTopics(address, { ...options, directory, signal: shutdownSignal() }))}`,
  );
  return true;
}

export async function runRestore(args: readonly string[]): Promise<boolean> {
  const { values, positionals } = parseArgs({ args: [...args], options: serveFlags, allowPositionals: true });
  const backup = backupOf("restore", positionals);
  const { directory, id, servers } = ensembleTargetOf(values);
  if (directory === undefined) throw invalidOptions("--directory is required");
  await warnOfOtherOwner(directory, (message) => stderrLogger.warn(message));
  const summary = await restoreTopics(backup, {
    directory,
    id,
    servers: servers.size === 0 ? undefined : servers,
    logger: stderrLogger,
  });
  printLine(
    `${directory} has ${describe(summary)}, for ${id === undefined ? "a single server" : `server ${id} of an ensemble`}`,
  );
  return true;
}
