import { existsSync } from "node:fs";
import { join } from "node:path";
import type { EnsembleProgram } from "@tutti/consensus/internal";
import { verifyBackup } from "../backup/backup-files.ts";
import { backupDirectory, ensembleDirectory } from "../broker/store-identity.ts";
import { addressFormat } from "../server/address-format.ts";
import { TopicsError } from "../topics-error.ts";
import { checkDirectory, survivorRemedy } from "./check-directory.ts";
import { ensembleTargetOf, serveFlags } from "./serve-options.ts";

/** Adapts the commands for ensembles to the flags of `serve`. */
export const ensembleProgram: EnsembleProgram = {
  name: "tutti-topics",
  flagsHelp: `  --server N=HOST:CLIENTPORT:LINKPORT   one or more servers
  --secret-file, --tls-cert, --tls-key, --link-tls-ca   as for serve
  --directory DIR                       for inspect and recover

You can pass all flags of serve, so that one variable serves both. The others have no effect here.`,
  flags: serveFlags,
  serverSyntax: "N=HOST:CLIENTPORT:LINKPORT",
  idMax: 2 ** 31 - 1,
  form: addressFormat,
  locate: async (values) => ensembleTargetOf(values),
  logDirectoryOf: async (directory) => join(directory, ensembleDirectory),
  findDamage: async (directory) => {
    const count = await checkDirectory(directory, { repairs: false, report: () => undefined });
    return count === 0
      ? undefined
      : `corrupt or missing partition files: ${count} (tutti-topics check lists them; ${survivorRemedy})`;
  },
  inspectOther: async (directory) => {
    if (existsSync(join(directory, backupDirectory))) {
      const { startedAtMs, topicCount: topics, groupCount: groups, byteCount: bytes } = await verifyBackup(directory);
      return { backup: new Date(startedAtMs).toISOString(), topics, groups, bytes };
    }
    throw new TopicsError(
      "storage-foreign",
      `${directory} has no log of an ensemble; for a single server, use tutti-topics check`,
    );
  },
};
