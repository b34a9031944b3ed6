/** Quotes a name for Spark SQL or MySQL. */
export function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
