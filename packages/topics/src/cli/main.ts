#!/usr/bin/env node
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { parseArgs } from "node:util";
import { boundYoungGeneration, exitCodes, followCertificates, runProgram, shutdownSignal } from "@tutti/stdx/server";
import { type KafkaMember, type KafkaMemberOptions, startMemberUntil } from "../server/start-kafka-member.ts";
import { type KafkaServer, type KafkaServerOptions, startKafkaServer } from "../server/start-kafka-server.ts";
import { TopicsError } from "../topics-error.ts";
import { readUsers } from "./security-flags.ts";
import { parseServeOptions, type WatchedFiles } from "./serve-options.ts";
import { resolveLogger } from "../client/resolve-logger.ts";

const help = `usage: tutti-topics serve [--directory DIR] [options]
       tutti-topics check|repair --directory DIR
       tutti-topics status|members|move-leader|compare|inspect|recover ...
       tutti-topics backup BACKUP --bootstrap-server HOST:PORT
       tutti-topics restore BACKUP --directory DIR [--id N --server ...]
       tutti-topics groups [list|describe|reset|delete] ... --bootstrap-server HOST:PORT
       tutti-topics user NAME < PASSWORD >> USERS
       tutti-topics --version

serve runs a server for Kafka's clients in the foreground, until SIGTERM or SIGINT.

  --directory DIR        keeps the topics in DIR. Default: in memory, until the server ends
  --port PORT            port for clients, default 9092; 0 takes a free one
  --host ADDRESS         address to bind, default 127.0.0.1
  --advertised HOST:PORT address that clients are told to connect to. Default: the one that they have used
  --partitions N         partitions of topics that clients create by using them, default 1; 0: they cannot
  --no-sync              acknowledges records before a sync of the disk, so a power cut can lose the last ones.
                         Default with a directory: --sync
  --disk-reserve-bytes N rejects records if less is free. Default: an eighth of the disk, at most 128 MiB
  --fetch-memory-bytes N memory for the fetch responses of all clients, default 128 MiB
  --metrics-port PORT    serves /metrics and /health over HTTP, on 127.0.0.1 or --metrics-host ADDRESS
  --log-level LEVEL      debug, info (the default), warn or error
  --log-format FORMAT    text (the default) or json

Beyond loopback, a server needs --users-file, --tls-ca or --network-trusted.

  --network-trusted      lets everyone who can reach the ports read and write
  --users-file FILE      makes clients log in with SASL. Each line is the output of tutti-topics user
  --sasl-mechanisms LIST default PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
  --acls                 denies whatever no ACL allows, except to each --super-user NAME
  --tls-cert FILE, --tls-key FILE
                         encrypts connections. The files are PEM; --tls-passphrase-file FILE unlocks the key
  --tls-ca FILE          demands client certificates of this authority, except those that --tls-crl FILE revokes

A server of an ensemble, which replicates all topics, always syncs them. It needs --directory and:

  --id N                 number of this server in the ensemble
  --server N=HOST:CLIENTPORT:LINKPORT[;CLIENTHOST]
                         addresses of a server for clients and for links from the others. Give one for each server.
                         CLIENTHOST is the host to which clients are sent, default HOST
  --secret-file FILE     a secret that all servers share. Required for links beyond loopback, and if clients are authenticated
  --accepted-secret-file FILE
                         a second secret that other servers may use, while the secret is rotated
  --link-tls-ca FILE     encrypts links with --tls-cert and --tls-key. This authority has signed those of all servers
  --operator-name NAME   without a secret, also accepts commands with a certificate for this name. May be repeated
  --silence-ms MS        silence after which servers drop each other, default 4000
  --join-timeout-ms MS   time without progress after which a server starts to join again, default 20000
  --disk-stall-ms MS     wait for the disk after which a server stops leading or following, default 5000

Certificates and users are reloaded when their files change. For the commands that operate an ensemble, see tutti-topics status --help.

check reads all records of a stopped server and reports damage. repair removes damaged batches and keeps a copy of each file
that it changes. A server of an ensemble needs repair --only-survivor, and only if no other server has the data.

backup copies the topics, offsets and ACLs of a running server or ensemble into the new directory BACKUP. restore fills an empty
directory from it. For an ensemble, run restore for each server, with its flags of serve.

  groups list [--json]
  groups describe GROUP [--json]   shows offsets and lag
  groups reset GROUP --topic TOPIC [--partition N] --to start|end|OFFSET|TIME [--confirm]
  groups delete GROUP [--confirm]  without --confirm, reset and delete only show what they would change

backup and groups connect as clients, and need the package @platformatic/kafka:

  --user NAME, --password-file FILE, --sasl-mechanism NAME (default SCRAM-SHA-512)
  --tls, --tls-ca FILE, --tls-cert FILE, --tls-key FILE, --timeout-ms MS

user reads a password from standard input, and prints a line with its salted keys for --users-file.

Exit status: 0 success, 1 a failure, damage or a change without --confirm, 2 wrong command line.
`;

/** Resolves when the process is asked to end. */
async function untilSignal(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, "abort");
}

function reloadOnChange(
  server: KafkaServer | KafkaMember,
  { paths, read, usersFile }: WatchedFiles,
  options: KafkaServerOptions | KafkaMemberOptions,
): void {
  const reload = async (): Promise<void> => {
    const { tls, linkTls } = read();
    if (tls !== undefined) server.reloadTls(tls);
    if (linkTls !== undefined && "id" in server) server.reloadTls(linkTls, "links");
  };
  followCertificates(paths, reload, resolveLogger(options));
  if (usersFile !== undefined)
    followCertificates(
      [usersFile],
      async () => server.reloadUsers(readUsers(usersFile)),
      resolveLogger(options),
      "users",
    );
}

async function serveAlone(options: KafkaServerOptions, files: WatchedFiles): Promise<number> {
  // Records are outside the heap, so it needs little.
  boundYoungGeneration(4 * 1024 * 1024);
  const server = await startKafkaServer(options);
  reloadOnChange(server, files, options);
  await untilSignal(shutdownSignal());
  await server.close();
  return exitCodes.ok;
}

async function serveInEnsemble(options: KafkaMemberOptions, files: WatchedFiles): Promise<number> {
  const { startWhenResolved, startWithSpace } = await import("@tutti/consensus/internal");
  const signal = shutdownSignal();
  const logger = resolveLogger(options);
  const start = (): Promise<KafkaMember> => startWhenResolved(() => startMemberUntil(options, signal), logger);
  const member = await startWithSpace(start, logger, signal);
  if (member === undefined) return exitCodes.ok;
  reloadOnChange(member, files, options);
  const error = await Promise.race([untilSignal(signal), member.stopped]);
  await member.close();
  return error === undefined ? exitCodes.ok : exitCodes.failed;
}

async function serve(args: readonly string[]): Promise<number> {
  const parsed = parseServeOptions(args);
  if (parsed.kind === "server") return serveAlone(parsed.options, parsed.files);
  if (parsed.kind === "member") return serveInEnsemble(parsed.options, parsed.files);
  process.stdout.write(help);
  return exitCodes.ok;
}

async function check(args: readonly string[], { repairs }: { readonly repairs: boolean }): Promise<number> {
  const options = {
    directory: { type: "string" },
    help: { type: "boolean" },
    "only-survivor": { type: "boolean" },
  } as const;
  const {
    directory,
    "only-survivor": isOnlySurvivor = false,
    help: wantsHelp,
  } = parseArgs({ args: [...args], options }).values;
  const report = (line: string): void => void process.stdout.write(`${line}\n`);
  if (wantsHelp === true) {
    process.stdout.write(help);
    return exitCodes.ok;
  }
  if (directory === undefined) throw new TopicsError("invalid-options", "--directory is required");
  if (isOnlySurvivor && !repairs) throw new TopicsError("invalid-options", "--only-survivor is a flag of repair");
  const { checkDirectory, remedyFor } = await import("./check-directory.ts");
  const damagedCount = await checkDirectory(directory, { repairs, report, isOnlySurvivor });
  if (damagedCount === 0) report("no damage found");
  else if (repairs) report(`repaired files: ${damagedCount}`);
  else report(`damaged files: ${damagedCount}; ${remedyFor(directory)}`);
  return damagedCount === 0 || repairs ? exitCodes.ok : exitCodes.failed;
}

async function operate(args: readonly string[]): Promise<number> {
  // Loaded only if needed, because a single server must start quickly.
  const { runEnsembleCommand } = await import("@tutti/consensus/internal");
  const { ensembleProgram } = await import("./ensemble-program.ts");
  const isOk = await runEnsembleCommand(ensembleProgram, args, (line) => process.stdout.write(`${line}\n`));
  return isOk ? exitCodes.ok : exitCodes.failed;
}

async function administer(command: "backup" | "restore" | "groups", args: readonly string[]): Promise<number> {
  if (args.includes("--help")) return serve(["--help"]);
  const { runBackup, runRestore } = await import("./backup-commands.ts");
  const { runGroups } = await import("./group-commands.ts");
  return (await { backup: runBackup, restore: runRestore, groups: runGroups }[command](args))
    ? exitCodes.ok
    : exitCodes.failed;
}

async function printUser([name = "", ...rest]: readonly string[]): Promise<number> {
  if (name === "--help") {
    process.stdout.write(help);
    return exitCodes.ok;
  }
  // A terminal would show the password.
  if (!/^[^\s#-]([^\p{Cc}]*\S)?$/u.test(name) || rest.length > 0 || process.stdin.isTTY) {
    const example = 'read -rs password; echo "$password" | tutti-topics user ada >> users';
    throw new TopicsError("invalid-options", `user takes one name, and the password from a pipe or a file: ${example}`);
  }
  const { hashPassword } = await import("../server/security/scram-keys.ts");
  const keys = await hashPassword((await text(process.stdin)).replace(/\r?\n$/, ""));
  process.stdout.write(`${name} ${keys}\n`);
  return exitCodes.ok;
}

await runProgram({
  packageName: "@tutti/topics",
  moduleUrl: import.meta.url,
  help,
  run: (command, args) => {
    if (command === "serve") return serve(args);
    if (command === "backup" || command === "restore" || command === "groups") return administer(command, args);
    if (command === "user") return printUser(args);
    if (command !== undefined && /^(status|members|move-leader|compare|inspect|recover)$/.test(command))
      return operate([command, ...args]);
    return command === "check" || command === "repair" ? check(args, { repairs: command === "repair" }) : undefined;
  },
  // `parseArgs` throws a TypeError.
  isUsageError: (thrown) =>
    thrown instanceof TypeError || (thrown instanceof TopicsError && thrown.code === "invalid-options"),
});
