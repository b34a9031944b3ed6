import { readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { detailOf, messageOf, warnOnce } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import { StatementBuffer } from "../frame/sql/session/statement-buffer.ts";
import { runStatements, type Shell } from "./run-statements.ts";

const historySize = 1000;
const prompts = { first: "sql> ", more: "  -> " };

const help = `select * from 'sales.csv';           queries a file
describe select * from 'sales.csv';  lists its columns
show tables;                         lists the tables and views
exit                                 ends the shell
For formats and other options, run tutti-sql --help.
`;

/** Reads statements from a terminal until Ctrl-D or `exit`. A statement that fails does not end the prompt. */
export async function runPrompt(shell: Shell): Promise<void> {
  const { input, errors, historyFile } = shell.terminal;
  const lines = createInterface({
    input,
    output: errors,
    terminal: true,
    history: readHistory(historyFile),
    historySize,
  });
  const buffer = new StatementBuffer();
  let running: AbortController | undefined;
  let isClosed = false;
  const prompt = (): void => {
    lines.setPrompt(buffer.isEmpty ? prompts.first : prompts.more);
    if (!isClosed) lines.prompt();
  };
  lines.on("close", () => (isClosed = true));
  lines.on("history", (history) => writeHistory(historyFile, history));
  lines.on("SIGINT", () => {
    if (running !== undefined) return running.abort();
    buffer.end();
    for (const name of ["e", "u"]) lines.write(null, { ctrl: true, name });
    errors.write("\n");
    prompt();
  });
  errors.write("Spark SQL. End a statement with a semicolon. Ctrl-C cancels, Ctrl-D ends.\n");
  prompt();
  for await (const line of lines) {
    if (buffer.isEmpty && /^\s*(?:exit|quit|\\q)\s*;?\s*$/i.test(line)) break;
    if (buffer.isEmpty && /^\s*(?:\.?help|\\?\?)\s*;?\s*$/i.test(line)) {
      errors.write(help);
      prompt();
      continue;
    }
    running = new AbortController();
    try {
      for (const { sql } of buffer.add(`${line}\n`))
        await runStatements(shell, sql.trimStart(), { signal: running.signal });
    } catch (thrown) {
      errors.write(`${running.signal.aborted ? "canceled" : withoutStatement(thrown)}\n`);
    }
    running = undefined;
    prompt();
  }
  lines.close();
  errors.write(buffer.isEmpty ? "\n" : "\nthe last statement has no semicolon, and did not run\n");
}

/** Returns the lines from the newest to the oldest. */
function readHistory(file: string): string[] {
  try {
    return readFileSync(file, "utf8").split("\n").filter(Boolean).reverse();
  } catch {
    return [];
  }
}

function writeHistory(file: string, history: readonly string[]): void {
  try {
    // Statements can contain private values.
    if (file !== "") writeFileSync(file, `${history.toReversed().join("\n")}\n`, { mode: 0o600 });
  } catch (thrown) {
    warnOnce(
      "TUTTI_OPERATION",
      `cannot write the history: ${(thrown as Error).message}; set TUTTI_SQL_HISTORY to another file`,
    );
  }
}

/** The user has just typed the statement. */
function withoutStatement(thrown: unknown): string {
  const what = detailOf(thrown, "in-script")?.what;
  return what === undefined ? messageOf(thrown) : `[${DatasetError.from(thrown).code}] ${what}`;
}
