/** Returns a pattern that matches only this string, in JavaScript and in RE2. */
export function escapeRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
}
