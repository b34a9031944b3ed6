import { existsSync } from "node:fs";
import path from "node:path";
import { loadedFiles } from "./loaded-files.ts";
import { ownModuleFlags } from "./module-flags.ts";
import { foldersUpFrom, isInstalled, isWithin, manifestIn, pathBelow, realPathOf } from "./project-paths.ts";
import type { Selection } from "./select-files.ts";

/** Installed packages, arranged so that Node.js resolves them in the archive as it does here. */
export interface PackageLayout {
  /** The path of each package in the archive, by its real folder. */
  readonly places: ReadonlyMap<string, string>;
  /** The target of each link. Both are paths in the archive. */
  readonly links: ReadonlyMap<string, string>;
}

/** Finds the project's dependencies, the other packages that this process has loaded, and all that these depend on. */
export function neededPackages({ base, files, folders }: Selection): PackageLayout {
  const places = new Map<string, string>();
  const links = new Map<string, string>();
  const placeOf = (real: string, name: string): string => {
    if (folders.has(real)) return pathBelow(base, real);
    const isInPlace = isWithin(base, real) && isInstalled(real);
    if (!places.has(real))
      places.set(real, isInPlace ? pathBelow(base, real) : `node_modules/.outside/${places.size}/node_modules/${name}`);
    return places.get(real)!;
  };
  const add = (from: string, name: string): void => {
    const found = foldersUpFrom(from)
      .map((one) => path.join(one, "node_modules", name))
      .find((one) => existsSync(path.join(one, "package.json")));
    const real = found && realPathOf(found);
    if (found === undefined || real === undefined) return;
    const [holder, place] = [places.get(from) ?? pathBelow(base, from), placeOf(real, name)];
    const keepsPlace = holder === pathBelow(base, from) && isWithin(base, found);
    links.set(keepsPlace ? pathBelow(base, found) : path.posix.join(holder, "node_modules", name), place);
    // A worker starts at the top, and finds its own code from there.
    if (name.startsWith("@tutti/") && !links.has(`node_modules/${name}`)) links.set(`node_modules/${name}`, place);
  };
  const loaded = [
    ...loadedFiles().keys(),
    ...ownModuleFlags().loaders.map(([, name]) => `/node_modules/${name}/`),
  ].flatMap((file) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(file.replaceAll(path.sep, "/"))?.[1] ?? []);
  const members = [...files.keys()]
    .filter((file) => path.basename(file) === "package.json")
    .map((file) => path.dirname(file));
  for (const folder of new Set([base, ...members]))
    for (const name of new Set(["@tutti/runtime", ...dependenciesOf(folder), ...loaded])) add(folder, name);
  for (const folder of places.keys()) for (const name of dependenciesOf(folder)) add(folder, name);
  return { places, links: new Map([...links].filter(([link, target]) => link !== target)) };
}

function dependenciesOf(folder: string): readonly string[] {
  const { dependencies, optionalDependencies, peerDependencies } = manifestIn(folder);
  return Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });
}
