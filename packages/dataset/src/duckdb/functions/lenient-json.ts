const stringPattern = /"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'/g;

/** Rewrites strings in single quotes, which Spark accepts, as JSON. null: the text is still no JSON. */
export function strictJson(text: string): string | null {
  const strict = text.replaceAll(stringPattern, (_whole, double: string | undefined, single: string | undefined) => {
    const content = (double ?? single ?? "").replaceAll(/\\[^]|"/g, (one) => ({ '"': '\\"', "\\'": "'" })[one] ?? one);
    return `"${content}"`;
  });
  try {
    JSON.parse(strict);
    return strict;
  } catch {
    return null;
  }
}
