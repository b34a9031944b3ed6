/** Returns SQL that evaluates each value once, and then the body, in which the names stand for the values. */
export function withValues(values: Readonly<Record<string, string>>, body: string): string {
  const names = Object.keys(values);
  return names.length === 0 ? body : `invoke(lambda ${names.join(", ")}: ${body}, ${Object.values(values).join(", ")})`;
}
