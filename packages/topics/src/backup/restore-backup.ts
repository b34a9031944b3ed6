import { chmod, copyFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { entryModesIn } from "@tutti/stdx/files";
import { createFileDisk, seedStorage } from "@tutti/consensus";
import { syncDirectory } from "@tutti/stdx/files";
import { openJournal } from "../broker/open-broker.ts";
import {
  backupDirectory,
  ensembleDirectory,
  journalDirectory,
  openIdentity,
  openMemberIdentity,
} from "../broker/store-identity.ts";
import { resolveLogger } from "../client/resolve-logger.ts";
import { MemberJournal } from "../cluster/member-journal.ts";
import { encodeSnapshot, storeEntries } from "../cluster/snapshot-chunks.ts";
import type { JournalEntry, JournalKey } from "../core/journal-entry.ts";
import { fence, type TransactionState } from "../core/transaction.ts";
import { idleClock } from "../node/idle-clock.ts";
import type { LogStore } from "../ports/log-files.ts";
import type { Logger } from "../ports/logger.ts";
import type { BackupSummary, RestoreOptions } from "./backup-api.ts";
import { type BackupManifest, fillDirectory, progressOf, readManifest, summaryOf, verifyFile } from "./backup-files.ts";

/**
 * The old server may have given out further producer ids. A new producer with such an id would be taken for a retry.
 */
const producerIdGap = 2 ** 32;

/** Returns the journal of the new server. It is the same for each restore, so that the members of an ensemble agree. */
function restoredEntries(manifest: BackupManifest): readonly JournalEntry[] {
  const journal = new MemberJournal();
  journal.restore(manifest.entries);
  const counter: JournalKey = ["counter", "producer-id"];
  journal.put([{ key: counter, value: Number(journal.get(counter) ?? 0) + producerIdGap }]);
  // The backup may lack records of an open transaction. The first start aborts it.
  return journal.entries().map(({ key, value }) => {
    const isOpen = key[0] === "transaction" && (value as TransactionState).phase === "open";
    return { key, value: isOpen ? fence(value as TransactionState) : value };
  });
}

async function writeJournal(store: LogStore, entries: readonly JournalEntry[], { warn }: Logger): Promise<void> {
  await openIdentity(
    await store.openDirectory(journalDirectory),
    String(entries.find(({ key }) => key[0] === "cluster")?.value),
  );
  const { journal } = await openJournal({ store, isSynced: true, warn, clock: idleClock });
  try {
    await journal.put(entries.filter(({ key }) => key[0] !== "cluster"));
  } finally {
    await journal.close();
  }
}

export async function restoreBackup(backup: string, options: RestoreOptions): Promise<BackupSummary> {
  const { directory, id, servers } = options;
  const logger = resolveLogger(options);
  const manifest = await readManifest(backup);
  const report = progressOf(logger);
  return fillDirectory(directory, async (store) => {
    for (const [index, file] of manifest.files.entries()) {
      report(`copying file ${index + 1} of ${manifest.files.length}: ${file.path}`);
      const folder = await store.openDirectory(dirname(file.path));
      const target = join(directory, file.path);
      await copyFile(join(backup, file.path), target);
      // The backup may be read-only, or open to all users.
      await chmod(target, ((await stat(target)).mode | 0o600) & entryModesIn(directory).file);
      await verifyFile(directory, file);
      const copy = await folder.open(basename(file.path));
      try {
        await copy.sync();
      } finally {
        await copy.close();
      }
      await folder.sync();
    }
    const entries = restoredEntries(manifest);
    if (id === undefined || servers === undefined) await writeJournal(store, entries, logger);
    else {
      const chunks = encodeSnapshot({ entries: storeEntries(entries), partitions: manifest.partitions });
      await seedStorage({
        id,
        members: [...servers.keys()],
        chunks,
        storage: createFileDisk(join(directory, ensembleDirectory)),
      });
      await openMemberIdentity(store);
    }
    await store.removeDirectory(backupDirectory);
    await syncDirectory(directory);
    logger.warn(
      `new records reuse the offsets after ${new Date(manifest.startedAtMs).toISOString()}; reset streams and other readers that store a later position, or they skip records`,
    );
    return summaryOf(manifest);
  });
}
