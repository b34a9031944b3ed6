/** All supported versions of Node.js have this function; TypeScript's library lacks it. */
const { rawJSON } = JSON as unknown as { readonly rawJSON: (text: string) => unknown };

/** Formats a value as JSON on one line. Bigints keep all digits, and `undefined` becomes null. */
export function jsonOf(value: unknown): string {
  const text = JSON.stringify(value, (_, one: unknown) => (typeof one === "bigint" ? rawJSON(one.toString()) : one));
  return text ?? "null";
}
