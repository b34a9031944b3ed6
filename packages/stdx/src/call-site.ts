import path from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { fileURLToPath } from "node:url";

/**
 * Returns the folders of a package's code, as URLs and as paths, because stack frames have either form. `url` is the
 * `import.meta.url` of a file in a folder directly below `src/`.
 */
export function foldersOfPackage(name: string, url: string | undefined): readonly string[] {
  // A bundle in CommonJS has no `import.meta.url`.
  if (!url) return [];
  const parent = new URL("..", url).href.replace(/\/?$/, "/");
  // With source maps, the frames of the built package name its sources.
  const urls = parent.endsWith(`${name}/`) ? [`${parent}dist/`, `${parent}src/`] : [parent];
  return urls.flatMap((one) => [one, withSlashes(fileURLToPath(one))]);
}

function withSlashes(name: string): string {
  return path.sep === "/" ? name : name.replaceAll(path.sep, "/");
}

/**
 * Returns the position in a line of a stack. A path may have spaces and parentheses. undefined: the frame is native.
 */
function placeIn(line: string): string | undefined {
  const form = line.endsWith(")") ? / \((?:eval at .*\), )?(.+:\d+:\d+)\)$/ : /^\s*at (?:async )?(.+:\d+:\d+)$/;
  return form.exec(line)?.[1];
}

/**
 * Returns the position of the caller as `file:line:column`: the first stack frame outside of some folders. The frames
 * of awaiting callers count, too.
 */
export function callSiteOutside(inside: readonly string[], framesMax: number): string | undefined {
  const { stackTraceLimit } = Error;
  // Unlike an assignment, this does not throw under --frozen-intrinsics.
  Reflect.set(Error, "stackTraceLimit", framesMax);
  const { stack = "" } = new Error("call site");
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  for (const line of stack.split("\n").slice(2)) {
    const plain = withSlashes(line);
    // Only the built package has the code of stdx in its own folder. Its source maps name the sources.
    if (plain.includes("/stdx/src/") || inside.some((folder) => plain.includes(folder))) continue;
    const place = placeIn(line);
    if (place === undefined || place.startsWith("node:")) continue;
    return place.replace(/^file:\/\/(?:\/(?=[a-z]:\/))?/i, "");
  }
  return undefined;
}

/** Returns the label of an action at a call site, such as `count at report.ts:12`. */
export function labelAt(action: string, site: string | undefined): string {
  // Loaders add a query to the URL of a module.
  const [, file, line] = /([^/\\?]+)(?:\?[^/\\]*)?:(\d+):\d+$/.exec(site ?? "") ?? [];
  return file === undefined ? action : `${action} at ${unescapeUrl(file)}:${line}`;
}
