import { findSourceMap } from "node:module";
import type { SourcePlace } from "./graph.ts";
import { viteHead } from "./vite-modules.ts";
import { markedUrl, noteSent } from "./vite-stacks.ts";

/** Returns where the text of a function begins in its script. V8's `location` is that of its parameters. */
export function placeOf(
  text: string,
  { url, source }: { readonly url: string; readonly source: string },
  location: Omit<SourcePlace, "url">,
): SourcePlace | undefined {
  if (url === "") return undefined;
  let lineStart = 0;
  for (let line = 0; line < location.line; line += 1) lineStart = source.indexOf("\n", lineStart) + 1;
  const start = source.lastIndexOf(text, lineStart + location.column);
  const before = start < 0 ? undefined : source.slice(0, start).split("\n");
  const { line, column } =
    before === undefined ? location : { line: before.length - 1, column: before.at(-1)?.length ?? 0 };
  if (viteHead.test(source)) {
    noteSent(url);
    return { url: markedUrl(url), line, column };
  }
  const origin = findSourceMap(url)?.findEntry(line, column);
  if (origin === undefined || !("originalSource" in origin)) return { url, line, column };
  return { url: origin.originalSource, line: origin.originalLine, column: origin.originalColumn };
}
