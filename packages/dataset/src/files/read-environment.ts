/** Returns the variables that have a value. Compose files and CI systems pass those that are not set as empty texts. */
export function readEnvironment(): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(Object.entries(process.env).filter(([, value]) => value !== ""));
}
