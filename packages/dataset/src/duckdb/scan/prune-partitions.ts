import { isRemote, plainName } from "../../files/location.ts";
import { callWith } from "../../plan/analyze/resolve-call.ts";
import { stringType } from "../../plan/data-type.ts";
import { sqlText } from "../../plan/functions/sql-type.ts";
import type { ScanNode } from "../../plan/plan-node.ts";
import { fileNameColumn, type Resolved, type ResolvedPlan } from "../../plan/resolved-plan.ts";
import { isSteady } from "../../plan/rules/merge-projects.ts";
import { mapExpression, someExpression } from "../../plan/walk-expression.ts";
import { foldPlan, mapPlan, walkPlan } from "../../plan/walk-plan.ts";
import type { EngineConnection } from "../connection/engine-connection.ts";
import { compilePlan } from "../sql/compile-plan.ts";
import type { EngineHost } from "../stages/engine-host.ts";
import { itemNames, partitionNamed, partitionValueOf } from "./partition-columns.ts";
import type { FoundScan } from "./scan-format.ts";
import { selectFrom } from "./scan.ts";

type FilteredScan = Extract<ResolvedPlan, { kind: "filter" }> & {
  readonly input: Extract<ResolvedPlan, { kind: "scan" }>;
};

/** The files that a scan need not read, by the copy of its node in a pruned plan. */
const exclusions = new WeakMap<ScanNode, ReadonlySet<string>>();

/**
 * Marks the remote files that filters on partition columns exclude, so that they are not transferred. The engine skips local files by
 * itself. The filters stay in the plan, so a file that is not marked only costs time.
 */
export async function prunePartitions(
  plan: ResolvedPlan,
  host: Pick<EngineHost, "find" | "withConnection">,
): Promise<ResolvedPlan> {
  const filters = new Set<FilteredScan>();
  walkPlan(plan, (node) => {
    if (node.kind === "filter" && node.input.kind === "scan" && node.input.scan.paths.some(isRemote))
      filters.add(node as FilteredScan);
  });
  const pruned = new Map<ResolvedPlan, ResolvedPlan>();
  for (const filter of filters) {
    const excluded = await host.withConnection(async (connection) =>
      excludedBy(filter, await host.find(filter.input.scan, connection), connection),
    );
    if (excluded.size === 0) continue;
    const scan = { ...filter.input.scan };
    exclusions.set(scan, excluded);
    pruned.set(filter, { ...filter, input: { ...filter.input, scan } });
  }
  if (pruned.size === 0) return plan;
  return foldPlan<ResolvedPlan>(plan, (node, madeOf) => pruned.get(node) ?? mapPlan(node, madeOf));
}

/** Runs the conditions that read only partition columns on a table with one row for each file. */
async function excludedBy(
  { input, predicate }: FilteredScan,
  found: FoundScan,
  engine: EngineConnection,
): Promise<ReadonlySet<string>> {
  const { partitions = [], listed } = found;
  const known = partitions.filter(({ stray, prefersStored }) => stray === undefined && !prefersStored);
  const own = input.schema.filter(({ name }) => partitionNamed(known, name) !== undefined);
  const indexes = input.schema.map((field) => own.indexOf(field));
  const conditions = conjunctsOf(predicate).filter((one) => dependsOnlyOn(one, indexes));
  if (own.length === 0 || conditions.length === 0) return new Set();
  const fields = [...own, { name: fileNameColumn, type: stringType, nullable: false }];
  const column = (values: readonly (string | null | undefined)[], name: string): string =>
    `unnest([${values.map((value) => (typeof value === "string" ? sqlText(value) : "NULL")).join(", ")}]::VARCHAR[]) AS ${name}`;
  const columns = partitions.map(({ name }, index) =>
    column(
      listed.map((file) => partitionValueOf(file, name)),
      itemNames(index).value,
    ),
  );
  const table = `(SELECT ${[
    ...columns,
    column(
      listed.map(({ path }) => path),
      "file",
    ),
  ].join(", ")})`;
  // The mode `dropMalformed` would read the other columns.
  const scan = { ...input.scan, options: input.scan.options["mode"] === "permissive" ? input.scan.options : {} };
  const condition = mapExpression(
    conditions.reduce((left, right) => callWith("and", [left, right])),
    (one) => (one.kind === "column" ? { ...one, index: indexes[one.index] ?? 0 } : one),
  );
  const query = compilePlan(
    { kind: "filter", schema: fields, input: { ...input, schema: fields }, predicate: condition },
    { leaf: () => selectFrom(table, { scan, found, fields, fileName: "file" }) },
  );
  // A condition may fail for a partition whose rows the other conditions exclude. The query itself reports real errors.
  const rows = await engine.rows(query).catch(() => undefined);
  const kept = new Set(rows?.map((row) => row.at(-1)));
  return new Set(rows === undefined ? [] : listed.map(({ path }) => path).filter((path) => !kept.has(path)));
}

function conjunctsOf(predicate: Resolved): readonly Resolved[] {
  return predicate.kind === "call" && predicate.name === "and" ? predicate.args.flatMap(conjunctsOf) : [predicate];
}

/** True if a condition reads only columns whose index is not -1, and has the same value when the query evaluates it again. */
function dependsOnlyOn(condition: Resolved, indexes: readonly number[]): boolean {
  const isOther = (one: Resolved): boolean => {
    if (one.kind === "column") return one.level > 0 || (indexes[one.index] ?? -1) < 0;
    // Functions without arguments include those that read the clock.
    if (one.kind === "call") return one.args.length === 0 || one.name === "js_call";
    return one.kind === "subquery" || one.kind === "inSubquery";
  };
  return isSteady(condition) && !someExpression(condition, isOther);
}

/** Returns the files of a scan without those that {@link prunePartitions} has excluded. */
export function withoutPruned(scan: ScanNode, found: FoundScan): FoundScan {
  const excluded = exclusions.get(scan);
  if (excluded === undefined) return found;
  const { files, compressed = [], fetch, audit } = found;
  const skipped = found.listed.filter(({ path }) => excluded.has(path));
  const names = new Set(skipped.flatMap(({ path, source }) => [path, plainName(path), source]));
  return {
    ...found,
    files: files.filter((name) => !names.has(name)),
    bytes: skipped.reduce((rest, { bytes }) => rest - bytes, found.bytes),
    compressed: compressed.filter((name) => !names.has(name)),
    fetch: async (columns, options) => await fetch?.(columns, { ...options, excluded }),
    audit: async (options) => await audit?.({ ...options, excluded }),
  };
}
