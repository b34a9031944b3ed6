// Vite's output has other lines than its source. A thread runs it under a marked URL, and the sender maps the frames with that mark.
import { SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";

/** The source maps of the files that were sent, by their URLs. Each is decoded at its first error. */
const maps = new Map<string, string | SourceMap>();

/** Returns the URL under which a thread runs Vite's output for a file. */
export function markedUrl(url: string): string {
  return `${url}#vite`;
}

/** Keeps the source map at the end of Vite's output. Returns false if it has none. */
export function keepSourceMap(url: string, output: string): boolean {
  const encoded = /^\/\/# sourceMappingURL=data:.*;base64,(.*)$/m.exec(output)?.[1];
  if (encoded !== undefined) maps.set(url, encoded);
  return encoded !== undefined;
}

/** Gives the marked frames of a stack the lines and columns of their sources. */
export function mapStack(stack: string): string {
  if (maps.size === 0) return stack;
  return stack.replaceAll(/(file:\S+)#vite:(\d+):(\d+)/g, (frame, url: string, line: string, column: string) => {
    const origin = mapOf(url)?.findEntry(Number(line) - 1, Number(column) - 1);
    if (origin === undefined || !("originalLine" in origin)) return frame;
    return `${fileURLToPath(url)}:${origin.originalLine + 1}:${origin.originalColumn + 1}`;
  });
}

function mapOf(url: string): SourceMap | undefined {
  const known = maps.get(url);
  if (typeof known !== "string") return known;
  const map = new SourceMap(JSON.parse(Buffer.from(known, "base64").toString()) as SourceMapPayload);
  maps.set(url, map);
  return map;
}
