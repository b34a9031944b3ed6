import { randomUUID } from "node:crypto";
import { assert } from "@tutti/stdx";
import { DatasetError } from "../base/dataset-error.ts";
import type { FrameEngine, QueryRun, SaveTarget, TableTarget } from "../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../plan/column-batch.ts";
import { numberedNames } from "../plan/column-names.ts";
import type { DataType, Schema } from "../plan/data-type.ts";
import type { ScanNode } from "../plan/plan-node.ts";
import type { ResolvedPlan, TextPlan } from "../plan/resolved-plan.ts";
import { columnsOfArrow } from "./arrow-columns.ts";
import { checkDepth } from "./check-depth.ts";
import { alias, attribute, call, integer } from "./expression-message.ts";
import { isStoredColumn } from "./stored-column.ts";
import { createLocalRelations } from "./local-relation.ts";
import { compileNamed, compileRelation, compileText, renamed, type PlanLeaves, type RelationInit } from "./relation.ts";
import { runOperation, type PlanInit } from "./run-operation.ts";
import { scanRelation, sourceRelation } from "./scan-relation.ts";
import type { SparkSession } from "./session.ts";
import { schemaOfType } from "./spark-type.ts";
import type { ExecutePlanResponse } from "./wire/base_pb.js";
import { AnalyzePlanRequest_Explain_ExplainMode as ExplainMode } from "./wire/base_pb.js";
import { tableWrite, fileWrite, type WriteInit } from "./write-operation.ts";

const rootOf = (relation: RelationInit): PlanInit => ({ opType: { case: "root", value: relation } });

interface LocalRows {
  readonly relation: RelationInit;
  readonly columnCount: number;
}

export interface SparkEngine extends FrameEngine {
  /** Uploads the rows in memory of a query, and returns the compiler of its leaves. */
  readonly leavesOf: (run: QueryRun) => Promise<PlanLeaves>;
}

/** Runs analysed plans on a Spark cluster. */
export function createSparkEngine(session: SparkSession): SparkEngine {
  const locals = createLocalRelations(session);
  /** Columns that Spark found in files, so that it does not look for them again in each query. */
  const found = new WeakMap<ScanNode, Schema>();
  /** Checkpoints on the cluster, by the ids of kept results. */
  const kept = new Map<string, string>();

  /** Answers of statements, by the parts of their texts. A statement runs once, however often its frame is read. */
  const answers = new WeakMap<readonly string[], { readonly relation: RelationInit | undefined }>();

  const leavesOf = async ({ local, signal }: QueryRun): Promise<PlanLeaves> => {
    const relations = new Map<string, LocalRows>();
    for (const [id, rows] of local) {
      assert(rows.columns !== undefined, "an engine without a row store gets rows in memory");
      relations.set(id, { relation: await locals.relationOf(rows, signal), columnCount: rows.schema.length });
    }
    const leaf: PlanLeaves["leaf"] = (leaf, names) => {
      switch (leaf.kind) {
        case "scan": {
          const source = sourceRelation(leaf.scan, leaf.scan.schema ?? found.get(leaf.scan));
          return scanRelation(source, { fields: leaf.schema, names });
        }
        case "kept": {
          const relationId = kept.get(leaf.attachment);
          if (relationId === undefined)
            throw new DatasetError("invalid-plan", "the query uses a cached frame of another context");
          return renamed({ relType: { case: "cachedRemoteRelation", value: { relationId } } }, names).relation;
        }
        case "local": {
          const input = relations.get(leaf.attachment.id);
          if (input === undefined) throw new DatasetError("invalid-plan", "the rows of an in-memory frame are missing");
          return localRelation(input, leaf.columns, names);
        }
      }
    };
    return { leaf, answerOf: ({ parts }) => answers.get(parts)?.relation };
  };

  const respond = (plan: PlanInit, { signal, onProgress }: QueryRun): AsyncGenerator<ExecutePlanResponse> =>
    runOperation(session, plan, { signal, onProgress });

  /** Returns the relation of an SQL text. Runs it first if it may be a statement, such as `CREATE TABLE`. */
  const relationOfText = async (text: TextPlan, options: QueryRun): Promise<RelationInit> => {
    const known = answers.get(text.parts)?.relation;
    if (known !== undefined) return known;
    const input = compileText(text, await leavesOf(options));
    if (answers.has(text.parts) || isQuery(text)) return input;
    const command = { commandType: { case: "sqlCommand", value: { input } } } as const;
    let relation: RelationInit | undefined;
    for await (const { responseType } of respond({ opType: { case: "command", value: command } }, options)) {
      const answer = responseType.case === "sqlCommandResult" ? responseType.value.relation : undefined;
      // Spark gives a query back as it is, without running it.
      if (answer?.relType.case === "localRelation") relation = answer;
    }
    answers.set(text.parts, { relation });
    return relation ?? input;
  };

  const run = async function* (plan: ResolvedPlan, options: QueryRun): AsyncGenerator<ColumnBatch> {
    checkDepth(plan);
    const { relation } = compileRelation(plan, await leavesOf(options));
    const columns = { schema: plan.schema, isDeclared: plan.schema.map((_, index) => isStoredColumn(plan, index)) };
    for await (const { responseType } of respond(rootOf(relation), options)) {
      if (responseType.case !== "arrowBatch" || responseType.value.rowCount === 0n) continue;
      yield columnsOfArrow(responseType.value.data, columns);
    }
  };

  /** Runs a command that writes a plan. Returns the number of rows. */
  const write = async (
    plan: ResolvedPlan,
    options: QueryRun,
    make: (input: RelationInit) => WriteInit,
  ): Promise<number> => {
    checkDepth(plan);
    const name = `tutti_${randomUUID()}`;
    const metrics = [alias(call("count", integer(1)), "rows")];
    const value = { input: compileNamed(plan, await leavesOf(options)), name, metrics };
    const command = {
      commandType: { case: "writeOperation", value: make({ relType: { case: "collectMetrics", value } }) },
    } as const;
    let rowCount = 0;
    for await (const { observedMetrics } of respond({ opType: { case: "command", value: command } }, options)) {
      const count = observedMetrics.find((one) => one.name === name)?.values[0]?.literalType;
      if (count?.case === "long") rowCount = Number(count.value);
    }
    return rowCount;
  };

  return {
    async schemaOf(source, options) {
      const relation = source.kind === "scan" ? sourceRelation(source) : await relationOfText(source, options);
      const result = await session.analyze({ case: "schema", value: { plan: rootOf(relation) } }, options.signal);
      const schema = schemaOfType(result.case === "schema" ? result.value.schema : undefined);
      if (source.kind !== "scan") return withNumberedNames(schema);
      found.set(source, schema);
      return schema;
    },
    run,
    leavesOf,
    async keep(plan, id, options) {
      checkDepth(plan);
      const { relation } = compileRelation(plan, await leavesOf(options));
      const command = {
        commandType: { case: "checkpointCommand", value: { relation, local: true, eager: true } },
      } as const;
      for await (const { responseType } of respond({ opType: { case: "command", value: command } }, options)) {
        if (responseType.case === "checkpointCommandResult")
          kept.set(id, responseType.value.relation?.relationId ?? "");
      }
      return undefined;
    },
    async drop(ids) {
      for (const id of ids) {
        const relationId = kept.get(id);
        if (!kept.delete(id) || relationId === undefined) continue;
        const value = { relation: { relationId } };
        const command = { commandType: { case: "removeCachedRemoteRelationCommand", value } } as const;
        for await (const _ of respond({ opType: { case: "command", value: command } }, { local: new Map() }));
      }
    },
    save: (plan: ResolvedPlan, target: SaveTarget, options) =>
      write(plan, options, (input) => fileWrite(input, target)),
    saveTable: (plan: ResolvedPlan, target: TableTarget, options) =>
      write(plan, options, (input) => tableWrite(input, target)),
    nameQuote: "`",
    textTitle: "Physical Plan",
    async explain(plan, detail, options) {
      if (detail !== "text") return undefined;
      const { relation } = compileRelation(plan, await leavesOf(options));
      const value = { plan: rootOf(relation), explainMode: ExplainMode.FORMATTED };
      const result = await session.analyze({ case: "explain", value }, options.signal);
      return result.case === "explain"
        ? result.value.explainString.replace("== Physical Plan ==\n", "").trim()
        : undefined;
    },
    split: () => Promise.reject(new DatasetError("cannot-travel", noRdds)),
  };
}

/** Numbers repeated names of columns and of their fields, because rows and structs are objects. */
function withNumberedNames(schema: Schema): Schema {
  const inType = (type: DataType): DataType => {
    if (type.kind === "array") return { ...type, element: inType(type.element) };
    if (type.kind === "map") return { ...type, key: inType(type.key), value: inType(type.value) };
    return type.kind === "struct" ? { ...type, fields: withNumberedNames(type.fields) } : type;
  };
  const names = numberedNames(
    schema.map(({ name }) => name),
    { ignoresCase: false },
  );
  return schema.map((field, index) => ({ ...field, name: names[index] ?? field.name, type: inType(field.type) }));
}

/** True if a text can only be a query. */
function isQuery({ parts }: TextPlan): boolean {
  return /^\s*(select|values)\b/i.test(parts[0] ?? "");
}

/** Why a frame of Spark is no RDD, and what to do instead. */
export const noRdds: string =
  "a Spark frame cannot be used as an RDD, because JavaScript functions cannot run on the cluster; " +
  "use column expressions, or continue in this process with (await frame.toLocal(context)).rdd";

/** Selects columns of rows in memory by their positions. */
function localRelation(rows: LocalRows, columns: readonly number[], names: readonly string[]): RelationInit {
  const all = renamed(
    rows.relation,
    Array.from({ length: rows.columnCount }, (_, index) => `c${index}`),
  );
  const expressions = columns.map((column, index) => alias(attribute(`c${column}`), names[index] ?? ""));
  return { relType: { case: "project", value: { input: all.relation, expressions } } };
}
