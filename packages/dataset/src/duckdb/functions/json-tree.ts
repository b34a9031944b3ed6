import { enginePath } from "../../plan/functions/json/json-path.ts";

/** A JSON value that keeps what `JSON.parse` loses: the digits of numbers, and repeated keys. A scalar is its text. */
export type JsonTree = string | { readonly keys: string[] | undefined; readonly values: JsonTree[] };

const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:"[\]{}]+/g;

/** Parses valid JSON. */
export function parseJsonTree(json: string): JsonTree {
  const root: JsonTree = { keys: undefined, values: [] };
  const open = [root];
  for (const token of json.match(tokens) ?? []) {
    const { keys, values } = open.at(-1) ?? root;
    if (token === "]" || token === "}") open.pop();
    else if (keys?.length === values.length) keys.push(JSON.parse(token) as string);
    else if (token !== "[" && token !== "{") values.push(token);
    else {
      const inner = { keys: token === "{" ? [] : undefined, values: [] };
      values.push(inner);
      open.push(inner);
    }
  }
  return root.values[0] ?? "null";
}

export function jsonText(tree: JsonTree): string {
  if (typeof tree === "string") return tree;
  const texts = tree.values.map(jsonText);
  return tree.keys
    ? `{${tree.keys.map((key, index) => `${JSON.stringify(key)}:${texts[index]}`).join()}}`
    : `[${texts.join()}]`;
}

/** Returns all values at a path of keys and indexes. There are several only if an object repeats a key. */
export function valuesAt(tree: JsonTree, path: readonly (string | number)[]): readonly JsonTree[] {
  const [step, ...rest] = path;
  if (step === undefined) return [tree];
  if (typeof tree === "string") return [];
  return tree.values.flatMap((value, index) => ((tree.keys?.[index] ?? index) === step ? valuesAt(value, rest) : []));
}

/** Returns the first value at a path of `get_json_object` that is not null, as JSON. */
export function firstPresent(json: string, path: string): string | null {
  const parsed = enginePath(path);
  if (parsed === undefined || parsed.hasWildcard) return null;
  const found = valuesAt(parseJsonTree(json), parsed.steps).find((value) => value !== "null");
  return found === undefined ? null : jsonText(found);
}
