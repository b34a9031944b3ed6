import { throwIfAborted } from "../base/aborted.ts";
import { QueryScope } from "../base/queries/query-scope.ts";
import { writeDirectory } from "../files/output-directory.ts";
import { writeFile } from "../files/output-file.ts";
import { createRemoteCopies } from "../files/remote-copies.ts";
import type {
  EngineUsage,
  ExplainDetail,
  EmbeddedResources,
  EngineDialect,
  EngineStreams,
  FrameEngine,
  QueryRun,
  RowStore,
  SaveTarget,
  SchemaRun,
  SinkTarget,
  StagedRows,
  StreamEngine,
} from "../frame/session/frame-engine.ts";
import { jsFunctionIds } from "../frame/session/js-functions.ts";
import { openSource, sourceOfScan } from "../frame/tables/source-scan.ts";
import type { ColumnBatch } from "../plan/types/column-batch.ts";
import { numberedNames } from "../plan/nodes/column-names.ts";
import type { Schema } from "../plan/types/data-type.ts";
import { failsEarly } from "../plan/traits/late-failures.ts";
import { isSorted } from "../plan/passes/order/row-order.ts";
import { explainStages } from "../plan/stages/explain-stages.ts";
import type { ScanNode } from "../plan/nodes/plan-node.ts";
import type { ResolvedHole, ResolvedPlan, TextPlan } from "../plan/nodes/resolved-plan.ts";
import { rowsMaxOf } from "../plan/nodes/row-bound.ts";
import type { FrameSplit } from "../rdd/frame-split.ts";
import type { EngineConnection } from "./connection/engine-connection.ts";
import { lendJsFunctions } from "./connection/js-plan-functions.ts";
import { parseTextFacts } from "./connection/parse-text-facts.ts";
import { streamedRowsMin } from "./connection/read-chunks.ts";
import { checkSqlText } from "./connection/sql-text.ts";
import { flowOfText } from "./connection/text-flow.ts";
import { stableParts } from "./dialect/stable-dialect.ts";
import { Attempt, type Guess } from "./run/attempt.ts";
import { openContextConnections, type ContextConnections } from "./run/context-connections.ts";
import { createHost } from "./run/create-host.ts";
import { openLeaves, rowsMaxIn, scansIn } from "./run/open-leaves.ts";
import { copyPlan, copyWhole, planBatches, stagePlan, type PlanRun } from "./run/plan-runner.ts";
import { QueryInputs, type InputTools } from "./run/query-inputs.ts";
import { rowsFromStart } from "./run/rows-from-start.ts";
import { guessesOf, runAttempts, streamAttempts } from "./run/run-attempts.ts";
import { openStreamEngine } from "./run/stream-engine.ts";
import { endsAtLimit } from "./scan/compressed-scans.ts";
import { releaseFiles } from "./scan/release-files.ts";
import { createScanFinder } from "./scan/scan-finder.ts";
import { createTextCopies } from "./scan/text-copies.ts";
import { compileSqlText } from "./sql/compile-plan.ts";
import type { EngineHost } from "./stages/engine-host.ts";
import type { FrameEngineOptions } from "./stages/engine-options.ts";
import { createPartitionedRuns, type PartitionedRuns } from "./stages/partitioned-runs.ts";
import { splitFrame } from "./stages/split-frame.ts";
import { createRowStore } from "./stored/row-store.ts";
import { parallelismOf } from "./tables/open-tables.ts";
import { removeStagedFiles } from "./tables/stage-files.ts";
import { stagingOf } from "./tables/stage-rows.ts";
import { fromEngineType } from "./values/engine-type.ts";
import { checkSave, committedPlace } from "./write/check-save.ts";
import type { CopyTarget } from "./write/copy-files.ts";
import { fileFormOf } from "./write/file-form.ts";
import { duckDbPlanning } from "./duckdb-planning.ts";

/** Runs the frames of one context on DuckDB. */
export class DuckDbEngine implements FrameEngine {
  readonly rowStore: RowStore;
  readonly checkSave: typeof checkSave = checkSave;
  readonly planning: FrameEngine["planning"] = duckDbPlanning;
  readonly nameQuote: FrameEngine["nameQuote"] = '"';
  readonly textTitle: string = "SQL";
  readonly sinks: FrameEngine["sinks"] = {
    kind: "staging",
    check: stagingOf,
    stage: (plan, target, run) => this.#stage(plan, target, run),
  };
  readonly dialect: EngineDialect = {
    factsOf: (text, scope) => this.#host.withConnection((connection) => parseTextFacts(text, connection), scope),
    partsOf: (text, scope) => this.#partsOf(text, scope),
  };
  readonly streams: EngineStreams = {
    flowOf: (text, streams) =>
      this.#host.withConnection((connection) => flowOfText(text, streams, connection), QueryScope.root()),
    open: (localOf) => this.#openStream(localOf),
    releaseFiles: (names) => this.#releaseFiles(names),
  };
  readonly embedded: EmbeddedResources = {
    forgetFiles: (scan) => this.#tools.scans.forgetListing(scan),
    setTimeZone: (timeZone) => this.#connections.setTimeZone(timeZone),
    usage: () => this.#usage(),
    close: () => this.#close(),
  };
  readonly #sqlReadsFiles: boolean;
  readonly #connections: ContextConnections;
  readonly #host: EngineHost;
  readonly #streams: Set<StreamEngine> = new Set();
  readonly #queries: Set<{ readonly closed: Promise<void> }> = new Set();
  readonly #stages: PartitionedRuns | undefined;
  readonly #tools: InputTools;

  constructor(options: FrameEngineOptions) {
    const { partitioned, limits } = options;
    const spillDirectory = limits?.spillDirectory;
    const files = { copies: createTextCopies(), remoteCopies: createRemoteCopies() };
    const scans = createScanFinder(files);
    this.rowStore = createRowStore(spillDirectory);
    this.#sqlReadsFiles = options.sqlReadsFiles;
    this.#connections = openContextConnections(options);
    const host = (this.#host = createHost(this.#connections, scans));
    this.#stages = partitioned && createPartitionedRuns(partitioned, host);
    const { withConnection } = host;
    const holdFiles: InputTools["holdFiles"] = () => this.#holdFiles();
    this.#tools = { ...files, ...parallelismOf(partitioned), host, scans, spillDirectory, withConnection, holdFiles };
  }

  async schemaOf(
    source: ScanNode | TextPlan,
    { scope, conditions = [], onStrings, isShort }: SchemaRun,
  ): Promise<Schema> {
    const table = source.kind === "scan" ? sourceOfScan(source) : undefined;
    if (source.kind === "scan" && table !== undefined) {
      const { columnsOf, close } = await openSource(table, { signal: scope.signal });
      await close();
      return columnsOf(source).schema;
    }
    const { scans } = this.#tools;
    return await this.#host.withConnection(
      async (engine) =>
        source.kind === "scan"
          ? await scans.schemaOf(source, { conditions, onStrings, isShort, signal: scope.signal, engine })
          : await this.#describe((await scans.pin(source, scope.signal)) as TextPlan, engine),
      scope,
    );
  }

  #partsOf(text: TextPlan, scope: QueryScope): Promise<readonly string[]> {
    return this.#host.withConnection((connection) => {
      const compileValue = (hole: ResolvedHole): Promise<string> =>
        this.#compileText({ ...text, parts: ["", ""], holes: [hole], views: [] }, connection);
      return stableParts(text, { connection, compileValue });
    }, scope);
  }

  #openStream(localOf: (plan: ResolvedPlan) => QueryRun["local"]): StreamEngine {
    const stream: StreamEngine = openStreamEngine({
      connect: this.#connections.connectLasting,
      compile: this.#host.compile,
      localOf,
      onClosed: () => this.#streams.delete(stream),
    });
    this.#streams.add(stream);
    return stream;
  }

  async *run(whole: ResolvedPlan, run: QueryRun): AsyncGenerator<ColumnBatch> {
    throwIfAborted(run.scope.signal);
    if (whole.kind === "local" && run.local.get(whole.attachment.id)?.rowCount === 0) return;
    // A small result is computed whole before its first row, and so is that of `collect` after a guess.
    const isWhole = run.keepsAllRows === true || run.isAnalyzed === true || rowsMaxIn(whole, run) < streamedRowsMin;
    const guesses = guessesFor(whole, isWhole || failsEarly(whole));
    const mayEndEarly = guesses.includes("firstRows") && endsAtLimit(whole) && rowsMaxOf(whole) < streamedRowsMin;
    const first = new Attempt(guesses, mayEndEarly ? { countMin: rowsMaxOf(whole) } : undefined);
    const inputs = new QueryInputs(whole, run, this.#tools);
    yield* streamAttempts({ first, signal: run.scope.signal, inputs }, (attempt) =>
      this.#batches(inputs, { ...run, attempt }),
    );
  }

  async *#batches(inputs: QueryInputs, run: PlanRun["run"]): AsyncGenerator<ColumnBatch> {
    const { plan, closeRowTables } = await inputs.open(run.attempt);
    const planRun = { plan, run, inputs, host: this.#host, stages: this.#stages };
    let droppedCount = 0;
    for await (const batch of run.attempt.firstRows ? await rowsFromStart(planRun) : planBatches(planRun)) {
      await closeRowTables();
      // A profile delivers nothing before its end, so it can make the guesses of `collect` without keeping the rows.
      if (run.isAnalyzed === true) droppedCount += batch.rowCount;
      else yield batch;
    }
    if (run.isAnalyzed === true) yield { rowCount: droppedCount, columns: [] };
  }

  keep(whole: ResolvedPlan, id: string, run: QueryRun): Promise<number> {
    return this.#readAll(whole, run, (own) => this.#host.keep(own.plan, id, own.run));
  }

  drop(ids: readonly string[]): Promise<void> {
    return this.#host.drop(ids);
  }

  async save(whole: ResolvedPlan, target: SaveTarget, run: QueryRun): Promise<number> {
    const { directory: output, mode, options } = target;
    const isOrdered = target.layout?.isMaximum === true || isSorted(whole);
    const into =
      <T>(copy: (own: PlanRun, target: CopyTarget) => Promise<T>) =>
      (directory: string): Promise<T> =>
        this.#readAll(whole, run, (own) =>
          copy(own, { form: { ...fileFormOf(whole.schema, target), isOrdered }, directory }),
        );
    if (options.singleFile === true) return await writeFile(output, mode, into(copyWhole), run.scope);
    return (await writeDirectory(committedPlace(target, run.scope), mode, into(copyPlan), run.scope))?.rowCount ?? 0;
  }

  #stage(whole: ResolvedPlan, target: SinkTarget, run: QueryRun): Promise<StagedRows> {
    const given = stagingOf(whole.schema, target);
    const staging = "files" in given ? { ...given, files: { ...given.files, isOrdered: isSorted(whole) } } : given;
    const stage = (own: PlanRun): Promise<StagedRows> =>
      stagePlan(own, staging, target.write).catch(async (thrown: unknown) => {
        // Files that cannot be removed are no part of the table.
        if ("files" in staging) await removeStagedFiles(staging.files).catch(() => undefined);
        throw thrown;
      });
    // Tasks may read the files while others call the sink.
    const guesses = "files" in staging ? guessesFor(whole, true) : withAnyFiles(guessesFor(whole, failsEarly(whole)));
    return this.#readAll(whole, { ...run, writeId: target.job.id }, stage, guesses);
  }

  async explain(whole: ResolvedPlan, detail: ExplainDetail, given: QueryRun): Promise<string | undefined> {
    if (detail === "tables" && scansIn(whole).every(({ source }) => source === undefined)) return undefined;
    const host = this.#host;
    const inputs = new QueryInputs(whole, given, this.#tools);
    const first = new Attempt(guessesFor(whole, true));
    return await runAttempts({ first, signal: given.scope.signal, inputs }, async (attempt) => {
      const { plan, descriptions } = await inputs.open(attempt);
      const run = { ...given, attempt };
      switch (detail) {
        case "tables":
          return descriptions.join("\n") || undefined;
        case "stages": {
          const physical = await this.#stages?.cut(plan, run);
          return physical && explainStages(physical);
        }
        case "text":
          return await host.withConnection((connection) => host.compile(plan, connection, { attempt }), run.scope);
      }
    });
  }

  split(whole: ResolvedPlan, count: number, run: QueryRun): Promise<readonly FrameSplit[]> {
    // Tasks may read the files after the last attempt.
    const guesses = withAnyFiles(guessesFor(whole, true));
    return this.#readAll(whole, run, (own) => splitFrame(own.plan, { ...own, count }), guesses);
  }

  /** Runs the attempts of work that reads all rows of a plan. Default of `guesses`: those of repeatable work. */
  #readAll<T>(
    whole: ResolvedPlan,
    run: QueryRun,
    work: (own: PlanRun) => Promise<T>,
    guesses: readonly Guess[] = guessesFor(whole, true),
  ): Promise<T> {
    const inputs = new QueryInputs(whole, run, this.#tools);
    return runAttempts({ first: new Attempt(guesses), signal: run.scope.signal, inputs }, async (attempt) => {
      const { plan } = await inputs.open(attempt);
      await inputs.check(attempt);
      await inputs.search(attempt);
      return await work({ plan, run: { ...run, attempt }, inputs, host: this.#host, stages: this.#stages });
    });
  }

  async #usage(): Promise<EngineUsage> {
    const sql = "SELECT sum(memory_usage_bytes), sum(temporary_storage_bytes) FROM duckdb_memory()";
    const [[memory, spilled] = []] = await this.#host.withConnection(
      (connection) => connection.rows(sql, "brief"),
      QueryScope.root(),
    );
    return { memoryBytes: Number(memory), spilledBytes: Number(spilled) };
  }

  async #close(): Promise<void> {
    await Promise.allSettled(Array.from(this.#streams, (stream) => stream.close()));
    await this.#connections.close();
    await Promise.all([this.#tools.copies.close(), this.#tools.remoteCopies.close()]);
  }

  #holdFiles(): () => Promise<void> {
    const { promise: closed, resolve } = Promise.withResolvers<void>();
    const reader = { closed };
    this.#queries.add(reader);
    return async () => {
      this.#queries.delete(reader);
      resolve();
      const outdated = this.#tools.remoteCopies.takeOutdated();
      // A copy that cannot be removed now goes when the context closes.
      if (outdated !== undefined) await this.#releaseFiles(outdated).catch(() => undefined);
    };
  }

  #releaseFiles(names: readonly string[]): Promise<void> {
    return releaseFiles(names, { ...this.#tools, readers: () => [...this.#queries, ...this.#connections.open] });
  }

  /** Returns the columns of an SQL text around frames. Rejects a text that reads anything but those frames. */
  async #describe(plan: TextPlan, connection: EngineConnection): Promise<Schema> {
    await checkSqlText(plan, { connection, readsFiles: this.#sqlReadsFiles });
    lendJsFunctions(plan, connection);
    const columns = await connection.columns(await this.#compileText(plan, connection));
    const names = numberedNames(
      columns.map(({ name }) => name),
      { ignoresCase: true },
    );
    return columns.map(({ name, type }, index) => ({
      name: names[index] ?? name,
      type: fromEngineType(type),
      nullable: true,
    }));
  }

  async #compileText(plan: TextPlan, connection: EngineConnection): Promise<string> {
    return compileSqlText(plan, await openLeaves(plan, { connection, find: this.#host.find }));
  }
}

function guessesFor(plan: ResolvedPlan, isRepeatable: boolean): readonly Guess[] {
  return guessesOf({ isRepeatable, callsFunctions: jsFunctionIds(plan).size > 0 });
}

function withAnyFiles(guesses: readonly Guess[]): readonly Guess[] {
  return guesses.filter((guess) => guess !== "regularFiles");
}
