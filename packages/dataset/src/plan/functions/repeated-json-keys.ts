// If an object has a key twice, Spark takes the last value. The engine takes the first one for a struct, and returns NULL for a map.
import type { DataType } from "../data-type.ts";
import { sqlName, sqlText } from "./sql-type.ts";

/**
 * Returns JSON in which the objects that `type` reads have only the last value of each key, and in which other values in the place of
 * an object are null. Rewriting takes three times as long as parsing, so a regular expression selects the rows that may need it.
 */
export function withoutRepeatedKeys(json: string, type: DataType): string {
  const signs = signsOf(type);
  if (signs?.length === 0) return json;
  const rewritten = rewrite("r::JSON", type, 0);
  const pattern = signs && sqlText(`(?s)${[...new Set([...signs, escapedKey])].join("|")}`);
  const chosen =
    pattern === undefined ? rewritten : `CASE WHEN regexp_matches(r, ${pattern}) THEN ${rewritten} ELSE r END`;
  return `list_transform([(${json})::VARCHAR], lambda r: (${chosen})::VARCHAR)[1]`;
}

const escapedKey = String.raw`\\[^"]*"\s*:`;

/** Returns patterns of which one matches if the JSON needs rewriting. undefined: the keys are unknown. */
function signsOf(type: DataType): string[] | undefined {
  if (type.kind === "map") return undefined;
  if (type.kind === "array") return signsOf(type.element);
  if (type.kind !== "struct") return [];
  const signs: string[] = [];
  for (const field of type.fields) {
    const inner = signsOf(field.type);
    if (inner === undefined) return undefined;
    const key = `"${field.name.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)}"\\s*:`;
    signs.push(`${key}.*${key}`, ...inner, ...(field.type.kind === "struct" ? [`${key}\\s*[^\\s{n]`] : []));
  }
  return signs;
}

function rewrite(json: string, type: DataType, depth: number): string {
  if (signsOf(type)?.length === 0) return json;
  const element = `r${depth}`;
  switch (type.kind) {
    case "array":
      return `to_json(list_transform(json_transform(${json}, '["JSON"]'), lambda ${element}: ${rewrite(element, type.element, depth + 1)}))`;
    case "map": {
      const entry = `struct_pack(k := ${element}.key, v := ${rewrite(`${element}.value`, type.value, depth + 1)})`;
      return `to_json(map_from_entries(list_transform(map_entries(${membersOf(json)}), lambda ${element}: ${entry})))`;
    }
    case "struct": {
      const fields = type.fields.map(
        ({ name, type: own }) => `${sqlName(name)} := ${rewrite(`${element}[${sqlText(name)}]`, own, depth + 1)}`,
      );
      const object = `CASE WHEN ${element} IS NOT NULL THEN to_json(struct_pack(${fields.join(", ")})) END`;
      return `list_transform([${membersOf(json)}], lambda ${element}: ${object})[1]`;
    }
    default:
      return json;
  }
}

/** Returns the members of an object as a map of JSON values. NULL: the JSON is no object. */
function membersOf(json: string): string {
  const read = (object: string): string => `json_transform(${object}, '"MAP(VARCHAR, JSON)"')`;
  return `coalesce(${read(json)}, ${read(withLastValues(json))})`;
}

/** Returns the object with only the last value of each repeated key. NULL: the JSON is no object. */
function withLastValues(json: string): string {
  const members = "struct_pack(names := list_reverse(json_keys(j)), texts := list_reverse(json_extract(j, '$.*')))";
  const member = "to_json(k)::VARCHAR || ':' || coalesce(o.texts[i]::VARCHAR, 'null')";
  const kept = `list_transform(o.names, lambda k, i: CASE WHEN list_position(o.names, k) = i THEN ${member} END)`;
  const object = `list_transform([${members}], lambda o: '{' || array_to_string(list_reverse(${kept}), ',') || '}')[1]`;
  return `list_transform([${json}], lambda j: CASE WHEN json_type(j) = 'OBJECT' THEN ${object} END)[1]`;
}
