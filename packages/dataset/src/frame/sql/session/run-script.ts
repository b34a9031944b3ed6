import { kinds, withDetails } from "@tutti/stdx";
import { runChanging } from "../../../base/queries/run-changing.ts";
import { throwIfAborted } from "../../../base/aborted.ts";
import { DatasetError } from "../../../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../../../base/option-checker.ts";
import { shorten } from "../../../base/shorten.ts";
import { messageAfterLines } from "../../../plan/parse/sql-error.ts";
import { skipSpace } from "../../../plan/parse/sql-tokens.ts";
import type { DataFrame, QueryOptions } from "../../data-frame.ts";
import type { View } from "../../session/frame-host.ts";
import type { FrameSession } from "../../session/frame-session.ts";
import { hasRows, startStatement } from "../spark-sql-statements.ts";
import { sqlSourceOf } from "../spark-sql-text.ts";
import { statementLabel } from "./command-queue.ts";
import type { SqlResult, SqlScriptOptions, SqlStatement } from "./script-options.ts";
import { keyOfVariable, settingsOf, type Settings } from "./settings.ts";
import { StatementBuffer, type ScriptStatement } from "./statement-buffer.ts";

const checkScriptOptions: OptionChecker<SqlScriptOptions> = optionChecker<SqlScriptOptions>(
  {
    file: kinds.text,
    variables: true,
    onStatement: kinds.callback,
    onResult: kinds.callback,
    signal: kinds.signal,
    timeoutMs: kinds.number(),
    onProgress: kinds.callback,
  },
  { aliases: { hivevar: "variables" } },
);

const rowsMax = 1_000_000;

export async function runScript(
  session: FrameSession,
  script: string | AsyncIterable<string>,
  given: SqlScriptOptions | undefined,
): Promise<readonly SqlResult[]> {
  const { file, variables, onStatement, onResult, ...options } = checkScriptOptions("runSqlScript", given);
  const own = settingsOf("runSqlScript: variables", variables);
  const setting = [...own.keys()].find((key) => key.startsWith("spark."));
  if (setting !== undefined)
    throw new DatasetError(
      "invalid-argument",
      `runSqlScript: variables cannot change the setting ${setting}; use SET, or the option settings of the context`,
    );
  const initial = new Map(own);
  const results: SqlResult[] = [];
  const endMs = performance.now() + (options.timeoutMs ?? Infinity);
  await runChanging(options.signal, async ({ signal, changes }) => {
    for await (const piece of piecesOf(script)) {
      const statement = statementOf(piece);
      if (statement === undefined) continue;
      const limits = {
        ...options,
        signal,
        ...(endMs !== Infinity && { timeoutMs: Math.max(0, endMs - performance.now()) }),
      };
      try {
        throwIfAborted(options.signal);
        onStatement?.(statement);
        const frame = await runStatement(session, piece.sql, { own, initial, limits });
        if (frame !== undefined && onResult !== undefined) {
          // The callback may write the frame.
          changes.add();
          await onResult(frame, statement);
        } else if (frame !== undefined)
          results.push({ ...statement, rows: await frame.collect({ ...limits, rowsMax }) });
      } catch (thrown) {
        throw thrown instanceof DatasetError ? inScript(thrown, piece, file) : thrown;
      }
    }
  });
  return results;
}

async function* piecesOf(script: string | AsyncIterable<string>): AsyncGenerator<ScriptStatement> {
  const buffer = new StatementBuffer();
  for await (const part of Symbol.asyncIterator in Object(script) ? script : [script])
    yield* buffer.add(checkScript("runSqlScript", part));
  yield buffer.end();
}

export function checkScript(caller: string, script: unknown): string {
  if (typeof script === "string" && !/^\S+\.[sh]ql$/i.test(script)) return script;
  throw new DatasetError(
    "invalid-argument",
    `${caller}: the script must be SQL text, got ${shorten(script)}; read a file with readFile(path, "utf8")`,
  );
}

/** Returns the frame of the result. undefined: the statement has none, and has ended. */
async function runStatement(
  session: FrameSession,
  text: string,
  {
    own,
    initial,
    limits,
  }: { readonly own: Map<string, string>; readonly initial: Settings; readonly limits: QueryOptions },
): Promise<DataFrame | undefined> {
  const { sql, frameOf } = session.host;
  await sql.commands.finish(limits.signal);
  const views = new Map(sql.views);
  const { statement = { kind: "foreign" }, plan } = startStatement(
    session,
    sqlSourceOf(text, [], new Map([...sql.settings, ...own])),
  );
  if (statement.kind === "set") {
    // Scripts that run at once each keep their own variables.
    if (statement.value === undefined || statement.key.startsWith("spark.")) own.delete(keyOfVariable(statement.key));
    else own.set(keyOfVariable(statement.key), statement.value);
  }
  if (statement.kind === "resetAll") own.clear();
  // RESET restores the values of the start.
  for (const [key, value] of initial) if (!own.has(key)) own.set(key, value);
  const frame = frameOf(plan);
  const [column] = plan.kind === "local" ? [] : await frame.schema(limits);
  if (statement.kind === "foreign") return plan.kind === "limit" || column?.name === "result" ? undefined : frame;
  if (statement.kind !== "createTempView") return hasRows(statement) ? frame : undefined;
  const key = statement.name.toLowerCase();
  // Reports a missing file or column here, and not at the first use of the view.
  await session.host
    .frames()
    .table(key)
    .schema(limits)
    .catch((thrown: unknown) => {
      sql.views.delete(key);
      if (views.has(key)) sql.views.set(key, views.get(key) as View);
      throw thrown;
    });
  return undefined;
}

/** undefined: the text has only comments. */
export function statementOf({ sql, linesBefore }: ScriptStatement): SqlStatement | undefined {
  let at = 0;
  try {
    at = skipSpace(sql, 0);
  } catch {
    // The parser reports a comment that is not closed.
  }
  return at === sql.length
    ? undefined
    : { line: linesBefore + sql.slice(0, at).split("\n").length, sql: sql.slice(at).trimEnd() };
}

/** Names the file, the line and the statement in an error, and counts its position from the start of the script. */
function inScript(error: DatasetError, piece: ScriptStatement, file: string | undefined): DatasetError {
  const what = `${file === undefined ? "" : `${file}: `}${messageAfterLines(error, piece.linesBefore)}`;
  const place = `in the statement at line ${statementOf(piece)?.line}: ${statementLabel(piece.sql)}`;
  return withDetails(new DatasetError(error.code, `${what}\n${place}`, { cause: error }), { kind: "in-script", what });
}
