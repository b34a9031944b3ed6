import { DatasetError, expr, namedStruct, type Column } from "@tutti/dataset";
import { invalidArgument } from "../shared/check-store-options.ts";
import { findByName } from "../shared/find-by-name.ts";
import { fieldsOf, quoted, type DeltaField } from "./delta-schema.ts";
import { generationOf } from "./file-write.ts";
import type { DeltaAssignments } from "./operation-options.ts";
import { columnOf, type Transaction } from "./transaction.ts";

export function qualified(alias: string, name: string): Column<never> {
  return expr(`${quoted(alias)}.${quoted(name)}`);
}

interface Assignment {
  readonly path: readonly string[];
  readonly value: Column<never>;
}

/** Returns the columns of a new row. An update keeps the other columns of the row with this alias, except generated ones. */
export function valuesOf(
  { log, metadata }: Transaction,
  given: DeltaAssignments,
  { alias, isUpdate }: { readonly alias: string; readonly isUpdate: boolean },
): ReadonlyMap<string, Column<never>> {
  const fields = fieldsOf(metadata);
  const assignments = Object.entries(given).map(([name, value]): Assignment => {
    const parts = (name.match(/`(?:[^`]|``)*`|[^.]+/g) ?? []).map((part) =>
      part.startsWith("`") ? part.slice(1, -1).replaceAll("``", "`") : part,
    );
    const spellings = [[name], parts, ...(parts[0]?.toLowerCase() === alias.toLowerCase() ? [parts.slice(1)] : [])];
    const path = spellings.map((one) => pathIn(fields, one)).find((one) => one !== undefined);
    if (path !== undefined && (isUpdate || path.length === 1)) return { path, value: columnOf(value) };
    throw new DatasetError(
      "unknown-column",
      `${log.root} has no column ${JSON.stringify(name)}; it has ${fields.map((one) => one.name).join(", ")}`,
    );
  });
  const isWritten = (field: DeltaField): boolean =>
    (isUpdate && generationOf(field) === undefined) || assignments.some(({ path }) => path[0] === field.name);
  return new Map(fields.filter(isWritten).map((field) => [field.name, assigned(field, assignments, quoted(alias))]));
}

/** Returns a path as the table spells it. undefined: there is no such field. */
function pathIn(fields: readonly DeltaField[], [name = "", ...rest]: readonly string[]): readonly string[] | undefined {
  const field = findByName(fields, name);
  const below = field && (rest.length === 0 ? [] : pathIn(partsOf(field), rest));
  return field && below && [field.name, ...below];
}

function partsOf({ type }: DeltaField): readonly DeltaField[] {
  return typeof type !== "string" && type.type === "struct" ? type.fields : [];
}

/** As in Delta, assigning a field of a struct that is NULL creates the struct. */
function assigned(field: DeltaField, assignments: readonly Assignment[], parent: string): Column<never> {
  const sql = `${parent}.${quoted(field.name)}`;
  const own = assignments.flatMap(({ path: [name, ...path], value }) => (name === field.name ? [{ path, value }] : []));
  const whole = own.find(({ path }) => path.length === 0);
  if (whole !== undefined && own.length > 1)
    throw invalidArgument(`column ${JSON.stringify(field.name)} is assigned more than once`);
  if (whole !== undefined || own.length === 0) return whole?.value ?? expr(sql);
  return namedStruct(
    Object.fromEntries(partsOf(field).map((part) => [part.name, assigned(part, own, sql)])),
  ) as Column<never>;
}
