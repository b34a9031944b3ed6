import { pathToFileURL } from "node:url";
import { isBuiltin } from "node:module";
import { createImportGraph, packageAround, specifiersIn } from "../shipping/project/import-graph.ts";
import { ownModuleFlags } from "../shipping/project/module-flags.ts";
import {
  createPackageLayout,
  dependenciesOf,
  loadedPackages,
  type PackageLayout,
} from "../shipping/project/needed-packages.ts";
import {
  fileOf,
  isOwnFile,
  isWithin,
  manifestIn,
  pathBelow,
  projectFileOf,
  realPathOf,
} from "../shipping/project/project-paths.ts";
import { needsOf, type Imports } from "../shipping/project/project-snapshot.ts";
import type { Selection } from "../shipping/project/select-files.ts";
import { RuntimeError } from "../runtime-error.ts";
import type { HostedOptions } from "./hosted-driver.ts";

import path from "node:path";

interface PackageSearch extends HostedOptions {
  readonly tree: Pick<Selection, "base" | "folders"> & Partial<Selection>;
  readonly root: string;
  /** The folder of the main module. */
  readonly main: string;
}

export interface ImportedPackages extends PackageLayout {
  /** Paths in the archive, by the URLs of the driver's folders and files that are not in the project. */
  readonly urls: ReadonlyMap<string, string>;
}

/** Finds the packages that the text of sent code imports, and all that these depend on. */
export function importedPackages({ modules, loaderUrls }: Imports, search: PackageSearch): ImportedPackages {
  const { tree, root, main, packagesFrom } = search;
  const layout = createPackageLayout(tree, { movesAll: packagesFrom !== undefined, linkedFolder: ".linked" });
  const urls = new Map<string, string>();
  const urlOf = (folder: string): string => pathToFileURL(path.join(folder, path.sep)).href;
  const elsewhere = (folder: string, name: string): string =>
    packagesFrom === undefined || name.startsWith("@tutti/")
      ? folder
      : path.join(packagesFrom, isWithin(root, folder) ? pathBelow(root, folder) : "");
  const addName = (folder: string, name: string): boolean => layout.add(folder, name, elsewhere(folder, name));

  const files = [...loaderUrls, ...modules.flatMap(({ importer, specifier }) => [importer, specifier])].flatMap(
    (url) => fileOf(url) ?? [],
  );
  for (const file of new Set(files)) {
    if (projectFileOf(file) !== undefined) {
      if (!isWithin(tree.base, file)) urls.set(pathToFileURL(file).href, "[importer]");
      continue;
    }
    const folder = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(file)?.[0] ?? packageAround(file) ?? "";
    const { name = path.basename(folder) } = manifestIn(folder);
    urls.set(urlOf(folder), `${layout.place(realPathOf(elsewhere(folder, name)) ?? folder, name)}/`);
  }

  const direct = modules.flatMap(({ importer, specifier }) => {
    const file = fileOf(importer) === undefined ? path.join(main, "[program]") : projectFileOf(importer);
    return file === undefined ? [] : { file, specifier };
  });
  const graph = createImportGraph(tree.root);
  const reached = graph.reach(needsOf(modules, loaderUrls, tree.root), ({ file }) => tree.files?.has(file) === true);
  const inText = [...reached].flatMap((file) => specifiersIn(file).map((specifier) => ({ file, specifier })));
  for (const { file, specifier } of [...direct, ...inText]) {
    const folder = path.dirname(file);
    // A computed import or an alias can mean any dependency.
    const isOpen = specifier === undefined || specifier.startsWith("#");
    for (const name of isOpen ? dependenciesOf(packageAround(file) ?? root) : namesIn(specifier)) addName(folder, name);
  }
  const loaders =
    tree.files === undefined ? [] : ownModuleFlags().loaders.flatMap(([, specifier]) => namesIn(specifier));
  for (const name of loaders) layout.add(tree.base, name, elsewhere(main, name));
  for (const name of search.packages) {
    if (!addName(main, name) && !search.omitted.includes(name))
      throw new RuntimeError(
        "invalid-argument",
        `${search.caller}: the package ${name} is not installed in ${elsewhere(main, name)}`,
      );
  }

  for (const folder of layout.places.keys()) {
    const isOwn = isOwnFile(path.join(folder, "package.json"));
    for (const name of isOwn ? ownDependencies(folder, search) : dependenciesOf(folder))
      if (
        !(
          isOwn &&
          packagesFrom !== undefined &&
          search.omitted.includes(name) &&
          layout.add(folder, name, packagesFrom)
        )
      )
        layout.add(folder, name);
  }
  for (const [folder, place] of layout.places) if (!urls.has(urlOf(folder))) urls.set(urlOf(folder), `${place}/`);
  return { ...layout, urls };
}

/** Returns the package that a specifier names, if it names one. */
function namesIn(specifier: string): readonly string[] {
  return isBuiltin(specifier) ? [] : (/^(?:@[^/]+\/)?\w[^/:]*(?=\/|$)/.exec(specifier) ?? []);
}

/** The packages that run tasks have large optional peers, which tasks do not need. */
function ownDependencies(folder: string, { entry, omitted, packages }: PackageSearch): readonly string[] {
  const { name, dependencies = {}, devDependencies = {} } = manifestIn(folder);
  const runsTasks = name === "@tutti/runtime" || isWithin(folder, fileOf(entry) ?? "");
  const wanted = dependenciesOf(folder).filter(
    (one) => packages.includes(one) || (!omitted.includes(one) && (!runsTasks || one in dependencies)),
  );
  if (!entry.endsWith(".ts")) return wanted;
  // The sources also import the packages that a build bundles.
  const loaded = loadedPackages();
  return [
    ...wanted,
    ...Object.keys(devDependencies).filter((one) => /^@tutti\/(?:stdx|link|compression)$/.test(one) || loaded.has(one)),
  ];
}
