import { randomUUID } from "node:crypto";
import { isRejectedByAnalysis } from "./spark-error.ts";
import { retryLostOutputs } from "../base/retry-lost-outputs.ts";
import {
  transferOptionsOf,
  type FrameEngine,
  type QueryRun,
  type SaveTarget,
  type TableTarget,
} from "../frame/session/frame-engine.ts";
import type { ColumnBatch } from "../plan/column-batch.ts";
import { numberedNames } from "../plan/column-names.ts";
import { mapPartTypes, type DataType, type Schema } from "../plan/data-type.ts";
import type { ResolvedPlan, TextPlan } from "../plan/resolved-plan.ts";
import { walkPlan } from "../plan/walk-plan.ts";
import { columnsOfArrow } from "./arrow-columns.ts";
import { alias, call, integer } from "./expression-message.ts";
import { createFrameBridge } from "./javascript/frame-bridge.ts";
import { compileText, withNames, type RelationInit } from "./relation.ts";
import { commandOf, rootOf, runOperation, type PlanInit } from "./run-operation.ts";
import { sourceRelation } from "./scan-relation.ts";
import type { SparkQueries, SparkHost, SparkQuery } from "./spark-queries.ts";
import { schemaOfType } from "./spark-type.ts";
import { isStoredColumn } from "./stored-column.ts";
import { AnalyzePlanRequest_Explain_ExplainMode as ExplainMode, type ExecutePlanResponse } from "./wire/base_pb.js";
import { fileWrite, tableWrite, type WriteInit, checkOwnInput } from "./write-operation.ts";

/** Runs analysed plans on a Spark cluster. */
export function createSparkEngine(host: SparkHost, queries: SparkQueries): FrameEngine {
  const { session } = host;
  const { answers, checkpoints } = queries;

  const withQuery = async <T>(opening: Promise<SparkQuery>, use: (query: SparkQuery) => Promise<T>): Promise<T> => {
    const query = await opening;
    return await use(query).finally(query.release);
  };

  const respond = async function* (
    query: SparkQuery,
    plan: PlanInit,
    options: QueryRun,
    effect: Effect = "none",
  ): AsyncGenerator<ExecutePlanResponse> {
    const withdraw = effect === "none" ? undefined : options.scope.changes.begin();
    try {
      yield* runOperation(session, plan, transferOptionsOf(options));
    } catch (thrown) {
      if (effect === "write" && isRejectedByAnalysis(thrown)) withdraw?.();
      throw query.errorOf(thrown);
    }
    await query.settle(effect === "none" ? options.scope.signal : undefined);
  };

  const analyzeSchema = async (relation: RelationInit, { scope: { signal } }: QueryRun): Promise<Schema> => {
    const result = await session.analyze({ case: "schema", value: { plan: rootOf(relation) } }, signal);
    return schemaOfType(result.case === "schema" ? result.value.schema : undefined);
  };

  /** Returns the columns of an SQL text. Runs it first if it may be a statement, such as `CREATE TABLE`. */
  const schemaOfText = (text: TextPlan, options: QueryRun): Promise<Schema> =>
    withQuery(queries.open(text, options, { compile: compileText }), async (query) => {
      if (!answers.has(text.parts) && !isQuery(text)) {
        let relation: RelationInit | undefined;
        for await (const { responseType } of respond(
          query,
          commandOf({ case: "sqlCommand", value: { input: query.relation } }),
          options,
          effectOf(text),
        )) {
          const answer = responseType.case === "sqlCommandResult" ? responseType.value.relation : undefined;
          // Spark gives a query back as it is, without running it.
          if (answer?.relType.case === "localRelation") relation = answer;
        }
        answers.set(text.parts, { relation });
      }
      return withNumberedNames(await analyzeSchema(answers.get(text.parts)?.relation ?? query.relation, options));
    });

  const read = async function* (plan: ResolvedPlan, options: QueryRun): AsyncGenerator<ColumnBatch> {
    const query = await queries.open(plan, options);
    const columns = { schema: plan.schema, isDeclared: plan.schema.map((_, index) => isStoredColumn(plan, index)) };
    try {
      for await (const { responseType } of respond(query, rootOf(query.relation), options)) {
        if (responseType.case !== "arrowBatch" || responseType.value.rowCount === 0n) continue;
        yield columnsOfArrow(responseType.value.data, columns);
      }
    } finally {
      query.release();
    }
  };

  /** Runs a command that writes a plan. Returns the number of rows. */
  const write = (plan: ResolvedPlan, options: QueryRun, make: (input: RelationInit) => WriteInit): Promise<number> =>
    withQuery(queries.open(plan, options), async (query) => {
      const name = `tutti_${randomUUID()}`;
      const value = { input: withNames(query, plan), name, metrics: [alias(call("count", integer(1)), "rows")] };
      const command = commandOf({
        case: "writeOperation",
        value: make({ relType: { case: "collectMetrics", value } }),
      });
      let rowCount = 0;
      for await (const { observedMetrics } of respond(query, command, options, "write")) {
        const count = observedMetrics.find((one) => one.name === name)?.values[0]?.literalType;
        if (count?.case === "long") rowCount = Number(count.value);
      }
      return rowCount;
    });

  return {
    ...createFrameBridge(host, queries),
    needsRows(text) {
      let readsKept = false;
      walkPlan(text, ({ kind }) => (readsKept ||= kind === "kept"));
      return readsKept || !isQuery(text);
    },
    async schemaOf(source, options) {
      if (source.kind !== "scan") return await schemaOfText(source, options);
      const schema = await analyzeSchema(sourceRelation(source), options);
      queries.schemas.set(source, schema);
      return schema;
    },
    async *run(plan, options) {
      // A query can start again only before its first rows.
      const [batches, first] = await retryLostOutputs(async () => {
        const own = read(plan, options);
        return [own, await own.next()] as const;
      });
      try {
        if (first.done !== true) yield first.value;
        yield* batches;
      } finally {
        await batches.return(undefined);
      }
    },
    keep: (plan, id, options) =>
      retryLostOutputs(() =>
        withQuery(queries.open(plan, options), async (query) => {
          const command = commandOf({
            case: "checkpointCommand",
            value: { relation: query.relation, local: true, eager: true },
          });
          for await (const { responseType } of respond(query, command, options)) {
            if (responseType.case === "checkpointCommandResult")
              checkpoints.set(id, responseType.value.relation?.relationId ?? "");
          }
          return undefined;
        }),
      ),
    async drop(ids) {
      for (const id of ids) {
        const relationId = checkpoints.get(id);
        if (!checkpoints.delete(id) || relationId === undefined) continue;
        const command = commandOf({ case: "removeCachedRemoteRelationCommand", value: { relation: { relationId } } });
        for await (const _ of runOperation(session, command, {}));
      }
    },
    async save(plan: ResolvedPlan, target: SaveTarget, options) {
      await checkOwnInput(session, plan, target);
      return await write(plan, options, (input) => fileWrite(input, target));
    },
    saveTable: (plan: ResolvedPlan, target: TableTarget, options) =>
      write(plan, options, (input) => tableWrite(input, target)),
    nameQuote: "`",
    textTitle: "Physical Plan",
    async explain(plan, detail, options) {
      if (detail !== "text") return undefined;
      return await withQuery(queries.open(plan, options), async ({ relation }) => {
        const value = { plan: rootOf(relation), explainMode: ExplainMode.FORMATTED };
        const result = await session.analyze({ case: "explain", value }, options.scope.signal);
        return result.case === "explain"
          ? result.value.explainString.replace("== Physical Plan ==\n", "").trim()
          : undefined;
      });
    },
  };
}

/** Numbers repeated names of columns and of their fields, because rows and structs are objects. */
function withNumberedNames(schema: Schema): Schema {
  const inType = (type: DataType): DataType =>
    type.kind === "struct" ? { ...type, fields: withNumberedNames(type.fields) } : mapPartTypes(type, inType);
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

/** The effect of an operation on stored data. A script can fail in the analysis of a statement after others have written. */
type Effect = "none" | "write" | "script";

function effectOf({ parts }: TextPlan): Effect {
  const sql = parts.join(" ");
  const mayBeRead = /^[\s(]*(select|with|from|table|show|desc|describe|explain|use|declare|set)\b/i.test(sql);
  if (mayBeRead && !/\b(insert|merge|update|delete)\b/i.test(sql)) return "none";
  return /\b(begin|call)\b/i.test(sql) ? "script" : "write";
}
