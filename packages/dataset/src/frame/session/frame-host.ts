import type { StreamReport } from "@tutti/runtime";
import { warnOnce } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";
import {
  analyzePlan,
  analyzeSqlText,
  SchemaUnknown,
  type AnalyzerEnvironment,
  type SqlNode,
} from "../../plan/analyze/analyze-plan.ts";
import { leavesOf } from "../../plan/leaves.ts";
import type { Schema } from "../../plan/data-type.ts";
import type { LiteralValue } from "../../plan/expression.ts";
import { OuterUnknown } from "../../plan/analyze/scope.ts";
import type { Attachment, PlanNode, PlanShape } from "../../plan/plan-node.ts";
import type { ResolvedPlan } from "../../plan/resolved-plan.ts";
import { walkPlan } from "../../plan/walk-plan.ts";
import { optimize } from "../../plan/rules/optimize.ts";
import type { Lineage } from "../../rdd/lineage.ts";
import type { Rdd } from "../../rdd/rdd.ts";
import type { StreamOptions, StreamQuery } from "../../streaming/stream-query.ts";
import { frameTooDeep, isStackOverflow } from "../../base/too-deep.ts";
import { withColumnNames } from "../sql/aliases-in-text.ts";
import { callSite } from "../../base/call-site.ts";
import type { FrameEngine, RowsInMemory } from "./frame-engine.ts";
import { withPivotLists } from "../groups/pivot-lists.ts";
import { pivotValuesPlan, readPivotValues } from "../groups/pivot-values.ts";
import { throwIfAborted } from "../../base/aborted.ts";
import { createSpools, type Spools } from "../../files/spool.ts";
import { untilAborted } from "./query-signal.ts";
import { withOwnScan, withWholeScans, type ScanConditions } from "../io/scan-schemas.ts";
import type { QueryInput } from "../../plan/parse/syntax-tree.ts";

export type StartStream = (
  session: FrameSession,
  plan: PlanNode,
  call: { readonly target: unknown; readonly options: StreamOptions },
) => Promise<StreamQuery>;

/** The SQL that `sql`, `selectExpr` and `filter("…")` take. `duckdb` is the SQL of the engine, which on Spark is Spark's. */
export type SqlDialect = "duckdb" | "spark";

/** A temporary view. */
export interface View {
  readonly name: string;
  /** The current plan. It can change if the view reads other views. */
  readonly plan: PlanNode;
  /** Names of the views whose replacement it follows, in lower case. */
  readonly reads?: readonly string[];
}

/** The parts of the context that frames use. */
export interface FrameHost {
  /** Loads the engine at the first call. Throws `executor-closed` if the context is closed. */
  readonly engine: () => Promise<FrameEngine>;
  /** Returns the engine if it is loaded, also while the context is closing. */
  readonly loadedEngine: () => Promise<FrameEngine> | undefined;
  readonly checkOpen: () => void;
  readonly newKey: () => string;
  readonly views: Map<string, View>;
  readonly sqlDialect: SqlDialect;
  /** Returns the plan of a relation that a text in Spark SQL names. */
  readonly planOfInput: (input: QueryInput, sql: string) => PlanNode;
  readonly toRdd: (rows: readonly unknown[]) => Rdd<unknown>;
  readonly createRdd: (lineage: Lineage) => Rdd<unknown>;
  /** Number of tasks that run at once. */
  readonly slotCount: () => number;
  /** True if tasks run in other processes. */
  readonly isRemote: () => boolean;
  /** The zone of dates and local times. undefined: the engine has its own setting. */
  readonly timeZone?: string;
  /** True if the engine cannot call JavaScript functions. */
  readonly lacksJsFunctions?: true;
  /** Starts a query on a stream. Loads the code for it at the first call. */
  readonly startStream: StartStream;
  /** Shows the progress of a query on a stream to those who watch the executor. */
  readonly reportStream?: (report: StreamReport) => void;
}

/** Knowledge about the plans of a context: analyzed plans, schemas of files, and rows in memory. */
export interface FrameSession {
  readonly host: FrameHost;
  /** Stores a buffer or a stream, and returns the paths of a scan for it. */
  readonly spool: Spools["add"];
  /** Creates a frozen plan node with the position of the caller. Checks it immediately if all its columns are known. */
  readonly node: (shape: PlanShape) => PlanNode;
  /** Looks up the files of a plan, and returns the analyzed and optimized plan. */
  readonly resolve: (plan: PlanNode, signal?: AbortSignal) => Promise<ResolvedPlan>;
  readonly analyze: (plan: PlanNode, signal?: AbortSignal) => Promise<ResolvedPlan>;
  /** Returns the columns of a plan without reading anything. undefined: they depend on files or SQL text that no query has looked at. */
  readonly knownSchemaOf: (plan: PlanNode) => Schema | undefined;
  /** Returns the rows in memory that a plan reads. */
  readonly rowsOf: (plan: ResolvedPlan) => ReadonlyMap<string, RowsInMemory>;
  /** The same without rows that a query would compute first. */
  readonly presentRowsOf: (plan: ResolvedPlan) => ReadonlyMap<string, RowsInMemory>;
  /** Creates a plan for rows in memory. The rows live as long as the plan. */
  readonly local: (rows: RowsInMemory) => PlanNode;
  /** Like `local`, for rows that are computed when a query first needs them. */
  readonly later: (schema: Schema, compute: (signal: AbortSignal | undefined) => Promise<RowsInMemory>) => PlanNode;
  /** Computes the cached frames and deferred rows that the plan reads and that do not exist yet. */
  readonly keep: (plan: ResolvedPlan, signal: AbortSignal | undefined) => Promise<void>;
  /** Returns the number of rows of a kept result. undefined: it is not computed yet, or the engine does not tell. */
  readonly keptRowCount: (attachment: string) => number | undefined;
  readonly release: (...attachments: readonly string[]) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Rows in memory, or the function that computes them. */
interface HeldRows {
  rows: RowsInMemory | undefined;
  readonly compute?: (signal: AbortSignal | undefined) => Promise<RowsInMemory>;
}

/** A result that the engine keeps or still computes. */
interface KeptResult {
  readonly made: Promise<void>;
  rowCount?: number | undefined;
}

/** Returns the columns of the rows in memory that a plan reads. To describe a text, the engine needs no rows. */
function columnsIn(plan: ResolvedPlan): ReadonlyMap<string, RowsInMemory> {
  const found = new Map<string, RowsInMemory>();
  walkPlan(plan, (one) => {
    if (one.kind !== "local") return;
    found.set(one.attachment.id, { schema: one.schema, rowCount: 0, columns: one.schema.map(() => []) });
  });
  return found;
}

export function createFrameSession(host: FrameHost): FrameSession {
  const schemas = new WeakMap<PlanNode, Schema>();
  const sqlParts = new WeakMap<PlanNode, readonly string[]>();
  const pivotValues = new WeakMap<PlanNode, readonly LiteralValue[]>();
  const conditions: ScanConditions = new WeakMap();
  let environment: AnalyzerEnvironment = {
    schemaOf: (node) => schemas.get(node),
    sqlPartsOf: (node) => sqlParts.get(node),
    pivotValuesOf: (node) => pivotValues.get(node),
    known: new WeakMap(),
  };
  /** An entry is collected with the last plan that contains the attachment. */
  const rows = new WeakMap<Attachment, HeldRows>();
  const spools = createSpools();
  const kept = new Map<string, KeptResult>();

  const node = (shape: PlanShape): PlanNode => {
    host.checkOpen();
    const site = shape.kind === "analyzed" || shape.kind === "local" ? undefined : callSite();
    const state = { schemas, conditions };
    const plan = withWholeScans(
      withOwnScan(Object.freeze(site === undefined ? shape : { ...shape, site }), state),
      state,
    );
    try {
      analyzePlan(plan, environment);
    } catch (thrown) {
      if (isStackOverflow(thrown)) throw frameTooDeep(thrown);
      if (!(thrown instanceof SchemaUnknown || thrown instanceof OuterUnknown)) throw thrown;
    }
    return plan;
  };

  const pivotValuesIn = async (query: PlanNode, signal: AbortSignal | undefined): Promise<readonly LiteralValue[]> => {
    const values = optimize(analyzePlan(query, environment));
    await keep(values, signal);
    return await readPivotValues((await host.engine()).run(values, { signal, local: rowsOf(values) }));
  };

  /** Returns the parts of a text. In a `filter` or a `selectExpr` they can name columns by the aliases of frames. */
  const withoutAliases = ({ parts, holes: [input], isNarrow }: SqlNode, engine: FrameEngine): readonly string[] => {
    if (isNarrow !== true || input?.kind !== "frame") return parts;
    const { schema } = analyzePlan(input.plan, environment);
    return parts.map((part) => withColumnNames(part, schema, engine.nameQuote ?? '"'));
  };

  /** Adds the leaves whose columns it infers to `inferred`. */
  const look = async (plan: PlanNode, signal: AbortSignal | undefined, inferred: PlanNode[]): Promise<void> => {
    const engine = await host.engine();
    for (const leaf of leavesOf(plan)) {
      if (leaf.kind === "scan") engine.forgetFiles?.(leaf);
      const storing = leaf.kind === "scan" ? spools.whenStored(leaf.paths) : undefined;
      if (storing !== undefined) await untilAborted(() => storing, signal);
      if (schemas.has(leaf) || (leaf.kind === "scan" && leaf.schema !== undefined)) continue;
      if (!pivotValues.has(leaf)) inferred.push(leaf);
      if (leaf.kind === "scan") {
        schemas.set(
          leaf,
          await engine.schemaOf(leaf, { signal, local: new Map(), conditions: conditions.get(leaf) ?? [] }),
        );
      } else if (leaf.kind === "aggregate") {
        if (pivotValues.has(leaf)) continue;
        pivotValues.set(leaf, await pivotValuesIn(pivotValuesPlan(leaf), signal));
      } else if (leaf.kind === "sql") {
        const valuesOf = async (query: PlanNode): Promise<readonly LiteralValue[]> => {
          await look(query, signal, inferred);
          return await pivotValuesIn(query, signal);
        };
        const named = { ...leaf, parts: withoutAliases(leaf, engine) };
        const listed = engine.partsOf === undefined ? named.parts : await withPivotLists(named, valuesOf);
        const text = analyzeSqlText({ ...leaf, parts: listed }, environment);
        const parts = (await engine.partsOf?.(text)) ?? text.parts;
        sqlParts.set(leaf, parts);
        schemas.set(leaf, await engine.schemaOf({ ...text, parts }, { signal, local: columnsIn(text) }));
      }
    }
  };

  const analyze = async (
    plan: PlanNode,
    signal: AbortSignal | undefined,
    inferred: PlanNode[],
  ): Promise<ResolvedPlan> => {
    try {
      await look(plan, signal, inferred);
      return analyzePlan(plan, environment);
    } catch (thrown) {
      if (thrown instanceof OuterUnknown) throw new DatasetError("invalid-plan", thrown.message);
      throwIfAborted(signal);
      if (!(thrown instanceof DatasetError)) throw thrown;
      // The query may need a column or a type that only the excluded files show.
      const narrowed = inferred.filter((leaf) => leaf.kind === "scan" && conditions.delete(leaf));
      if (narrowed.length === 0) throw thrown;
      for (const leaf of inferred) for (const known of [schemas, pivotValues]) known.delete(leaf);
      environment = { ...environment, known: new WeakMap() };
      return await analyze(plan, signal, inferred);
    }
  };

  const rowsOf = (plan: ResolvedPlan): ReadonlyMap<string, RowsInMemory> => {
    const found = new Map<string, RowsInMemory>();
    walkPlan(plan, (one) => {
      if (one.kind !== "local") return;
      const held = rows.get(one.attachment)?.rows;
      if (held === undefined)
        throw new DatasetError(
          "invalid-plan",
          "the query uses an in-memory frame of another context; create all frames of a query with the same context",
        );
      found.set(one.attachment.id, held);
    });
    return found;
  };

  const presentRowsOf = (plan: ResolvedPlan): ReadonlyMap<string, RowsInMemory> => {
    const found = new Map<string, RowsInMemory>();
    walkPlan(plan, (one) => {
      const held = one.kind === "local" ? rows.get(one.attachment)?.rows : undefined;
      if (one.kind === "local" && held !== undefined) found.set(one.attachment.id, held);
    });
    return found;
  };

  const fill = async (plan: ResolvedPlan, signal: AbortSignal | undefined): Promise<void> => {
    const wanted: HeldRows[] = [];
    walkPlan(plan, (one) => {
      const held = one.kind === "local" ? rows.get(one.attachment) : undefined;
      if (held !== undefined && held.rows === undefined) wanted.push(held);
    });
    for (const held of wanted) held.rows ??= await held.compute?.(signal);
  };

  const hold = (held: HeldRows, { schema, rowCount }: Pick<RowsInMemory, "schema" | "rowCount">): PlanNode => {
    const attachment: Attachment = Object.freeze({ id: host.newKey() });
    rows.set(attachment, held);
    return node({ kind: "local", attachment, schema, rowCount });
  };

  const keep = async (plan: ResolvedPlan, signal: AbortSignal | undefined): Promise<void> => {
    const engine = await host.engine();
    await fill(plan, signal);
    const wanted: Extract<ResolvedPlan, { kind: "kept" }>[] = [];
    walkPlan(plan, (one) => {
      if (one.kind === "kept") wanted.push(one);
    });
    for (const one of wanted) {
      if (!kept.has(one.attachment)) {
        if (one.isState === true)
          warnOnce(
            "the frame of a batch was read after its sink had returned, so the result ignores the rows of earlier batches; await the frame's action in the sink",
          );
        const input = optimize(one.input);
        const result: KeptResult = {
          made: keep(one.input, signal).then(async () => {
            result.rowCount = await engine.keep(input, one.attachment, { signal, local: rowsOf(input) });
          }),
        };
        kept.set(one.attachment, result);
        result.made.catch(() => kept.delete(one.attachment));
      }
      await kept.get(one.attachment)?.made;
    }
  };

  const release = async (...attachments: readonly string[]): Promise<void> => {
    const ids = attachments.filter((attachment) => kept.delete(attachment));
    if (ids.length > 0) await (await host.loadedEngine())?.drop(ids);
  };

  return {
    host,
    spool: (content, options) => {
      host.checkOpen();
      return spools.add(content, options);
    },
    node,
    analyze: async (plan, signal) => {
      const inferred: PlanNode[] = [];
      const analyzed = await analyze(plan, signal, inferred);
      const engine = await host.loadedEngine();
      for (const leaf of inferred) if (leaf.kind === "scan") engine?.forgetFiles?.(leaf);
      return analyzed;
    },
    resolve: async (plan, signal) => {
      try {
        return optimize(await analyze(plan, signal, []));
      } catch (thrown) {
        throw isStackOverflow(thrown) ? frameTooDeep(thrown) : thrown;
      }
    },
    rowsOf,
    presentRowsOf,
    knownSchemaOf: (plan) => environment.known.get(plan)?.schema,
    keep,
    keptRowCount: (attachment) => kept.get(attachment)?.rowCount,
    release,
    local: (held) => hold({ rows: held }, held),
    later: (schema, compute) => hold({ rows: undefined, compute }, { schema, rowCount: 0 }),
    close: async () => {
      await release(...kept.keys());
      await (await host.loadedEngine())?.close?.();
      await spools.close();
    },
  };
}
