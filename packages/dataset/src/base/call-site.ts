import path from "node:path";
import { fileURLToPath } from "node:url";

/** The folders of this package's code, as URLs and as paths, because stack frames have either form. */
const inside: readonly string[] = ownFolders();

function ownFolders(): readonly string[] {
  // A bundle in CommonJS has no `import.meta.url`.
  if (!import.meta.url) return [];
  const parent = new URL("..", import.meta.url).href.replace(/\/?$/, "/");
  // With source maps, the frames of the built package name its sources.
  const urls = parent.endsWith("dataset/") ? [`${parent}dist/`, `${parent}src/`] : [parent];
  return urls.flatMap((url) => [url, withSlashes(fileURLToPath(url))]);
}

function withSlashes(name: string): string {
  return name.replaceAll(path.sep, "/");
}

/**
 * Returns the position in a line of a stack. A path may have spaces and parentheses. undefined: the frame is native.
 */
function placeIn(line: string): string | undefined {
  const form = line.endsWith(")") ? / \((?:eval at .*\), )?(.+:\d+:\d+)\)$/ : /^\s*at (?:async )?(.+:\d+:\d+)$/;
  return form.exec(line)?.[1];
}

/**
 * Returns the position of the caller as `file:line:column`: the first stack frame outside of this package. The frames
 * of awaiting callers count, too.
 */
export function callSite(framesMax: number = 20): string | undefined {
  const { stackTraceLimit } = Error;
  // Unlike an assignment, this does not throw under --frozen-intrinsics.
  Reflect.set(Error, "stackTraceLimit", framesMax);
  const { stack = "" } = new Error("call site");
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  for (const line of stack.split("\n").slice(2)) {
    const place = placeIn(line);
    if (place === undefined || place.startsWith("node:")) continue;
    // Only the built package has the code of stdx in its own folder. Its source maps name the sources.
    if (withSlashes(place).includes("/stdx/src/")) continue;
    if (inside.some((folder) => withSlashes(place).startsWith(folder))) continue;
    return place.replace(/^file:\/\/(?:\/(?=[a-z]:\/))?/i, "");
  }
  return undefined;
}
