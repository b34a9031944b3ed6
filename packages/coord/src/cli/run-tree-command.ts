import { existsSync } from "node:fs";
import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import { messageOf } from "@tutti/stdx";
import { CoordError } from "../coord-error.ts";
import { connect } from "../client/connect.ts";
import type { SharedDirectory } from "../client/connection/shared-directory.ts";
import { treeFolderOf } from "../directory/tree-folder.ts";
import { connectionOptions, connectOptionsOf, timeoutMsDefault } from "./connection-flags.ts";
import { dump, restore } from "./dump-commands.ts";
import { exitCodeOf, exitCodes } from "./exit-codes.ts";
import { get, ls, stat, watch } from "./read-commands.ts";
import { tree } from "./tree.ts";
import { CommandArguments, type CommandIo, jsonLine, type TreeCommand } from "./tree-command.ts";
import { create, remove, set } from "./write-commands.ts";

/** Commands that work on the tree of a running server, by name. */
export const treeCommands: ReadonlyMap<string, TreeCommand> = new Map<string, TreeCommand>([
  ["ls", ls],
  ["get", get],
  ["set", set],
  ["create", create],
  ["delete", remove],
  ["watch", watch],
  ["stat", stat],
  ["tree", tree],
  ["dump", dump],
  ["restore", restore],
]);

const serverDefault = "127.0.0.1:2181";

const commonOptions = {
  ...connectionOptions,
  json: { type: "boolean" },
  "read-only": { type: "boolean" },
  help: { type: "boolean" },
} as const satisfies ParseArgsOptionsConfig;

const commonHelp = `  --server HOSTS       host:port,host:port/chroot; default ${serverDefault}
  --directory DIR      use the tree of a shared directory instead of a server
  --json               print the result as JSON; 64-bit values are strings
  --auth SCHEME:ID     credentials, such as digest:user:password; can be repeated.
                       Default: user:password in TUTTI_COORD_AUTH, which other users cannot see.
                       TUTTI_COORD_SASL has user:password for SASL
  --timeout-ms N       maximum time to connect, default ${timeoutMsDefault}
  --read-only          also accept a read-only server
  --tls                use TLS, and trust the authorities of Node.js
  --tls-ca FILE        use TLS, and trust the authorities in this PEM file
  --tls-cert FILE      use this client certificate (PEM); needs --tls-key FILE
`;

function helpOf(name: string, { usage, summary, help }: TreeCommand): string {
  return `usage: tutti-coord ${name} ${usage} [options]\n\n${summary}\n\n${help}${help === "" ? "" : "\n"}${commonHelp}`;
}

function targetOf(args: CommandArguments): string | SharedDirectory {
  const server = args.text("server");
  const directory = args.text("directory");
  if (directory === undefined) return server ?? serverDefault;
  if (server !== undefined) throw new CoordError("invalid-options", "give either --server or --directory");
  // A mistyped path must not look like an empty tree.
  if (existsSync(treeFolderOf(directory))) return { directory };
  throw new CoordError(
    "invalid-options",
    `--directory must be a directory that a program has connected to, got ${directory}`,
  );
}

function parse(name: string, command: TreeCommand, given: readonly string[]): CommandArguments {
  const options: ParseArgsOptionsConfig = { ...commonOptions, ...command.options };
  try {
    const { values, positionals } = parseArgs({ args: [...given], options, allowPositionals: true });
    const { positionalsMin: min, positionalsMax: max } = command;
    const fits = positionals.length >= min && positionals.length <= max;
    if (fits || values["help"] === true) return new CommandArguments(positionals, values);
  } catch (cause) {
    const message = messageOf(cause);
    throw new CoordError("invalid-options", message, { cause });
  }
  throw new CoordError("invalid-options", `${name} expects ${command.usage || "no arguments"}; see --help`);
}

function sayError(thrown: unknown, { io, json }: { io: CommandIo; json: boolean }): void {
  const { message, code, path } =
    thrown instanceof CoordError ? thrown : { message: String(thrown), code: undefined, path: undefined };
  io.print(json ? jsonLine({ error: { code, message, path } }) : `${message}\n`);
}

/** Runs a command, prints its errors, and returns the exit code. */
export async function runTreeCommand(name: string, given: readonly string[], io: CommandIo): Promise<number> {
  const command = treeCommands.get(name);
  const json = given.includes("--json");
  try {
    if (command === undefined) throw new CoordError("invalid-options", `unknown command ${name}`);
    const args = parse(name, command, given);
    if (args.has("help")) {
      await io.write(helpOf(name, command));
      return exitCodes.ok;
    }
    const options = { ...(await connectOptionsOf(args)), signal: io.signal };
    const session = await connect(targetOf(args), options);
    try {
      await command.run({ session, args, io, json });
    } finally {
      await session.close();
    }
    return exitCodes.ok;
  } catch (thrown) {
    sayError(thrown, { io, json });
    return exitCodeOf(thrown);
  }
}
