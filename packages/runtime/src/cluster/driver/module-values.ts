import { dirname } from "node:path";
import { packageFolderOf } from "../../shipping/project/project-paths.ts";
import { digestOf } from "../../shipping/state/digest.ts";
import { Reach, Writes, type LiveGraph } from "../../shipping/state/reach.ts";
import type { ThreadState } from "../../shipping/state/state-options.ts";

/**
 * Returns digests of the data that some functions read from the project's modules. The source of a module does not show
 * such data if it comes from a file, a variable or the clock. Adds the variables of the option `env` that they name.
 */
export function moduleValuesOf(live: LiveGraph, env: ThreadState["env"]): readonly unknown[] {
  const reach = new Reach(live, new Writes());
  const variables = [...reach.variables].flatMap((name) => (Object.hasOwn(env, name) ? [[name, env[name]]] : []));
  const digests = reach.data().flatMap(({ value, file, rules, isLazy }) => {
    // The driver has lazy data only if it has called the functions itself, which a restart may skip.
    if (isLazy) return [];
    // Each deployment may have another folder.
    const folder = file === "" ? undefined : packageFolderOf(dirname(file));
    const normalize = (text: string): string => (folder === undefined ? text : text.replaceAll(folder, ""));
    return digestOf(value, "", { ...rules, normalize });
  });
  return [...digests, ...variables];
}
