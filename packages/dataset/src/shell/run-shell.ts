import { createReadStream } from "node:fs";
import { addAbortSignal, type Readable } from "node:stream";
import { exitCodes } from "@tutti/stdx/server";
import { createContext } from "../context.ts";
import type { FrameSource } from "../frame/session/frame-source.ts";
import { runPrompt } from "./prompt.ts";
import { runStatement, type Shell } from "./run-statement.ts";
import { help, parseShellOptions, type ShellOptions } from "./shell-options.ts";
import { StatementBuffer, type ScriptStatement } from "./statement-buffer.ts";
import type { Terminal } from "./terminal.ts";

/** The exit status of a process that SIGINT has ended. */
const canceled = 130;

/** Runs `tutti-sql`, and returns its exit status. */
export async function runShell(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = parseShellOptions(args);
  if (options.wantsHelp) {
    terminal.output.write(help);
    return exitCodes.ok;
  }
  const source = await openSource(options);
  try {
    const shell = { source, options, terminal };
    if (options.text !== undefined || options.file !== undefined || terminal.input.isTTY !== true)
      return await runScript(shell);
    await runPrompt(shell);
    return exitCodes.ok;
  } finally {
    await source.close();
  }
}

async function openSource({ remote, timeZone }: ShellOptions): Promise<FrameSource & { close(): Promise<void> }> {
  if (remote === undefined) return createContext({ timeZone, sqlReadsFiles: true });
  return await (await import("../spark/connect-spark.ts")).connectSpark(remote, { timeZone });
}

/** Runs each statement as soon as it is read, and stops at the first error. */
async function runScript(shell: Shell): Promise<number> {
  const { options, terminal } = shell;
  const stopping = new AbortController();
  const cancel = (): void => stopping.abort();
  terminal.signals.once("SIGINT", cancel);
  let current: ScriptStatement | undefined;
  try {
    for await (current of statementsOf(shell, stopping.signal)) await runStatement(shell, current.sql, stopping.signal);
    return exitCodes.ok;
  } catch (thrown) {
    const file = options.file === undefined || options.file === "-" ? "" : `${options.file}: `;
    terminal.errors.write(
      stopping.signal.aborted ? "canceled\n" : `${file}${withScriptLine((thrown as Error).message, current)}\n`,
    );
    return stopping.signal.aborted ? canceled : exitCodes.failed;
  } finally {
    terminal.signals.off("SIGINT", cancel);
  }
}

/** Counts the line of an error from the start of the script. An error without a position gets the line of its statement. */
function withScriptLine(message: string, statement: ScriptStatement | undefined): string {
  if (statement === undefined) return message;
  const { sql, linesBefore } = statement;
  const position = /(?<=\(line )\d+(?=, column \d+\)\n)/;
  if (position.test(message)) return message.replace(position, (line) => String(Number(line) + linesBefore));
  const line = linesBefore + (/^\s*/.exec(sql)?.[0] ?? "").split("\n").length;
  return line === 1 ? message : `${message} (in the statement at line ${line})`;
}

async function* statementsOf(
  { options: { text, file = "-" }, terminal }: Shell,
  signal: AbortSignal,
): AsyncGenerator<ScriptStatement> {
  const buffer = new StatementBuffer();
  const open = (): Readable => addAbortSignal(signal, file === "-" ? terminal.input : createReadStream(file));
  for await (const part of text === undefined ? decoded(open()) : [text]) yield* buffer.add(part);
  yield buffer.end();
}

/** Decodes UTF-8, or UTF-16 after a byte-order mark, which some tools of Windows write. */
async function* decoded(bytes: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of bytes) {
    decoder ??= new TextDecoder(chunk[0] === 0xff ? "utf-16le" : "utf-8", { fatal: true });
    yield decoder.decode(chunk, { stream: true });
  }
  yield decoder?.decode() ?? "";
}
