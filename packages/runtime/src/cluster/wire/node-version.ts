/**
 * Returns a problem if the Node.js versions differ too much. A newer V8 may serialize values so that an older one
 * cannot read them.
 */
export function problemWithNode(about: Readonly<Record<string, string>>): string | undefined {
  const majorOf = (version: string): string => version.replace(/^v/, "").split(".")[0] ?? "";
  const theirs = about["node"] ?? "";
  if (majorOf(theirs) === majorOf(process.version)) return undefined;
  return `this process runs Node.js ${theirs} and the master ${process.version}: the major versions must match`;
}
