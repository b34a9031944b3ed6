import { DatasetError } from "../../base/dataset-error.ts";
import { stringType, typeText } from "../data-type.ts";
import { functionOf } from "../functions/catalogue.ts";
import type { FunctionRow } from "../functions/function-row.ts";
import type { Resolved } from "../resolved-plan.ts";
import { fieldOf, indexOfName } from "./scope.ts";

type Fields = readonly (readonly [name: string, value: Resolved])[];
type Change = (fields: Fields, name: string) => Fields;

/** Lowers `withField` and `dropFields` to new structs. undefined: the call is of another function. */
export function changeFields(call: string, [struct, ...args]: readonly Resolved[]): Resolved | undefined {
  if (struct === undefined) return undefined;
  if (call === "drop_fields") return args.reduce((all, path) => changed(all, pathOf(path), without), struct);
  const [path, value] = args;
  if (call !== "with_field" || path === undefined || value === undefined) return undefined;
  return changed(struct, pathOf(path), (fields, name) => {
    const index = positionIn(fields, name);
    return index === -1 ? [...fields, [name, value]] : fields.with(index, [name, value]);
  });
}

function pathOf(path: Resolved): string {
  if (path.kind === "literal" && typeof path.value === "string" && path.value !== "") return path.value;
  throw new DatasetError("invalid-argument", "the name of a struct field must be a non-empty string");
}

function positionIn(fields: Fields, name: string): number {
  return fields.findIndex(([one]) => one.toLowerCase() === name.toLowerCase());
}

function without(fields: Fields, name: string): Fields {
  const columns = fields.map(([one, { type, nullable }]) => ({ name: one, type, nullable }));
  const rest = fields.toSpliced(indexOfName(columns, name, "fields of the struct"), 1);
  if (rest.length === 0) throw new DatasetError("invalid-plan", "dropFields cannot remove all fields of a struct");
  return rest;
}

/** A dot leads into a nested struct, unless a field has the whole name. A NULL struct stays NULL. */
function changed(struct: Resolved, path: string, change: Change): Resolved {
  if (struct.type.kind !== "struct")
    throw new DatasetError("type-mismatch", `withField and dropFields require a struct, got ${typeText(struct.type)}`);
  const present = { ...struct, nullable: false };
  const fields: Fields = struct.type.fields.map(({ name }) => [name, fieldOf(present, name)]);
  const dot = positionIn(fields, path) === -1 ? path.indexOf(".") : -1;
  let made: Fields;
  if (dot === -1) made = change(fields, path);
  else {
    const index = indexOfName(struct.type.fields, path.slice(0, dot), "fields of the struct");
    made = fields.map(([name, value], at) => [
      name,
      at === index ? changed(value, path.slice(dot + 1), change) : value,
    ]);
  }
  const value = callOf(
    "named_struct",
    made.flatMap(([name, one]): Resolved[] => [
      { kind: "literal", value: name, type: stringType, nullable: false },
      one,
    ]),
  );
  if (!struct.nullable) return value;
  return { kind: "case", branches: [{ when: callOf("isnotnull", [struct]), value }], type: value.type, nullable: true };
}

function callOf(name: "named_struct" | "isnotnull", args: readonly Resolved[]): Resolved {
  const type = (functionOf(name) as FunctionRow).result(args);
  return { kind: "call", name, args, isDistinct: false, type, nullable: false };
}
