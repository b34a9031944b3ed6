#!/usr/bin/env node
import { once } from "node:events";
import { parseArgs } from "node:util";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { runProgram, shutdownSignal } from "@tutti/stdx/server";
import { ensembleProgram } from "./ensemble-program.ts";
import { runBackup } from "./run-backup.ts";
import { runImport } from "./run-import.ts";
import { runLock } from "./run-lock.ts";
import { exitCodes } from "./exit-codes.ts";
import { createLineLogger } from "./line-logger.ts";
import { runTreeCommand, treeCommands } from "./run-tree-command.ts";
import { serve, serveHelp } from "./serve.ts";
import type { CommandIo } from "./tree-command.ts";

function help(): string {
  const lines = [...treeCommands].map(([name, { usage, summary }]) => `  ${`${name} ${usage}`.padEnd(24)}${summary}\n`);
  return `usage: tutti-coord COMMAND ...

  lock NAME -- COMMAND    runs a command while it holds a lock
  serve [--config FILE]   runs a server
  import SOURCE           imports the data of Apache ZooKeeper, or a backup
  backup DIRECTORY        writes a backup of a running server
  status                  shows the health of all servers of an ensemble
  members [add|remove]    lists or changes the members
  move-leader [N]         passes the leadership on
  compare                 compares the data of all servers
  inspect [DIRECTORY]     verifies a data directory or a backup
  recover                 continues with one server after a quorum is lost

${lines.join("")}
The commands of the second group work with any ZooKeeper server: --server host:port,host:port/chroot.
With --directory DIR they use the tree that the processes of this machine share there.
For the options of a command, use COMMAND --help. tutti-coord --version prints the version.
Exit status: 0 success, 1 the server returned an error, 2 wrong command line, 3 no server responded.
`;
}

function print(text: string): void {
  process.stderr.write(text);
}

async function runServe(given: readonly string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...given],
    options: {
      config: { type: "string" },
      directory: { type: "string" },
      port: { type: "string" },
      host: { type: "string" },
      protocol: { type: "string" },
      "network-trusted": { type: "boolean" },
      "log-level": { type: "string" },
      "log-format": { type: "string" },
      help: { type: "boolean" },
    },
    allowPositionals: true,
  });
  if (values.help === true) {
    process.stdout.write(serveHelp);
    return exitCodes.ok;
  }
  if (positionals.length > 0) {
    print(serveHelp);
    return exitCodes.usage;
  }
  const { "log-level": level, "log-format": format } = values;
  return serve(values, createLineLogger({ level, format, write: print }));
}

/** Standard streams. The first interrupt ends a command cleanly, the second one ends the process. */
function processIo(): CommandIo {
  return {
    write: async (chunk) => {
      if (!process.stdout.write(chunk)) await once(process.stdout, "drain");
    },
    print,
    isTerminal: process.stdout.isTTY,
    input: process.stdin,
    signal: shutdownSignal(),
  };
}

function run(command: string | undefined, rest: readonly string[]): Promise<number> | undefined {
  if (command === "serve") return runServe(rest);
  if (command === "lock") return runLock(rest, print);
  if (command === "import") return runImport(rest, print);
  if (command === "backup") return runBackup(rest, print);
  if (command !== undefined && /^(status|members|move-leader|compare|inspect|recover)$/.test(command)) {
    const running = runEnsembleCommand(ensembleProgram, [command, ...rest], (line) =>
      process.stdout.write(`${line}\n`),
    );
    return running.then((isOk) => (isOk ? exitCodes.ok : exitCodes.failed));
  }
  return command !== undefined && treeCommands.has(command) ? runTreeCommand(command, rest, processIo()) : undefined;
}

await runProgram({
  packageName: "@tutti/coord",
  moduleUrl: import.meta.url,
  help: help(),
  run,
  // `parseArgs` throws a TypeError.
  isUsageError: (thrown) => thrown instanceof TypeError,
});
