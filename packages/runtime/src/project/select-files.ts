import { accessSync, constants, existsSync, readdirSync, statSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { RuntimeError } from "../runtime-error.ts";
import { loadedFiles } from "./loaded-files.ts";
import { sentFileOf } from "./module-file-of.ts";
import type { CheckedProject } from "./project-options.ts";
import {
  codeOf,
  foldersUpFrom,
  isWithin,
  mainFile,
  packageFolderOf,
  projectFileOf,
  realPathOf,
  rootAround,
  unlessFailing,
} from "./project-paths.ts";
import { holdsKey, walkProject, type OmissionReason, type ProjectTree } from "./walk-project.ts";

/** An archive travels in one message, and is packed while the driver waits. */
export const projectBytesMax: number = 32 * 1024 * 1024;
const filesMax = 5_000;

/** Masters without a blob directory store 256 KiB for a job. */
const minimalBytesMax = 192 * 1024;

/** A larger file is probably input, which tasks read from shared storage. */
const fileBytesMax = 8 * 1024 * 1024;

/** The parts of a project that workers get, by absolute path. */
export interface Selection {
  readonly root: string | undefined;
  /** The top of the archive: the root, unless modules outside of it are imported. */
  readonly base: string;
  /** The size of each file. */
  readonly files: ReadonlyMap<string, number>;
  /** The imported files. */
  readonly modules: ReadonlySet<string>;
  /** The JavaScript and TypeScript among them that may run on workers. That is rarely true of the main module. */
  readonly libraries: readonly string[];
  readonly folders: ReadonlySet<string>;
  /** The target of each link. */
  readonly links: ReadonlyMap<string, string>;
  readonly omitted: ReadonlyMap<string, OmissionReason>;
}

export interface Needs {
  /** The modules that functions import. */
  readonly imported: readonly string[];
  /** The files of those functions. */
  readonly importers: readonly string[];
  /** True if only modules and the files of `include` are wanted. */
  readonly isMinimal?: boolean;
}

/** Decides which files are sent. Throws `cannot-travel` if those that cannot be left out exceed the limit. */
export function selectFiles(options: CheckedProject, { imported, importers, isMinimal = false }: Needs): Selection {
  const [first = projectFileOf(mainFile() ?? "") ?? path.resolve("[program]")] = [...importers, ...imported];
  const root = options.root ?? rootAround(path.dirname(first));
  const isInRoot = (file: string): boolean => root !== undefined && isWithin(root, file);
  const loaded = new Set([...loadedFiles().keys()].filter((file) => projectFileOf(file) !== undefined));
  const reached = [...withImports(imported, { loaded, root })].filter((file) => sizeOf(file) !== undefined);
  const modules = new Set([
    ...reached,
    ...[...importers, ...[...loaded].filter(isInRoot)].filter((file) => sizeOf(file) !== undefined),
  ]);
  const manifests = [...modules]
    .flatMap((file) => packageFolderOf(path.dirname(file)) ?? [])
    .map((folder) => path.join(folder, "package.json"));
  const base =
    foldersUpFrom(root ?? path.dirname(first)).find((folder) =>
      [...modules, ...manifests].every((file) => isWithin(folder, file)),
    ) ?? path.sep;
  const foldersOf = (all: Iterable<string>): readonly string[] =>
    [...all].flatMap((file) => foldersUpFrom(path.dirname(file))).filter((one) => isWithin(base, one));
  const tree: ProjectTree =
    root === undefined ? treeBeside(modules) : walkProject(root, options, new Set(foldersOf(modules)));
  const named = [...tree.files].flatMap(([file, isIncluded]) =>
    isIncluded || /^tsconfig.*\.json$/.test(path.basename(file)) ? file : [],
  );
  // A large module that only the driver uses must not fail the job.
  const moduleBytes = [...modules].reduce((sum, file) => sum + (sizeOf(file) ?? 0), 0);
  const required = moduleBytes > (isMinimal ? minimalBytesMax : projectBytesMax / 2) ? reached : modules;
  for (const file of modules) tree.files.set(file, false);
  const files = withinLimits([...required, ...manifests, ...named], tree, isMinimal ? 0 : projectBytesMax);
  const folders = new Set([base, ...foldersOf(files.keys()), ...(isMinimal ? [] : tree.folders)]);
  const links = new Map<string, string>();
  for (const link of [
    ...tree.links,
    ...[...folders].flatMap(packagesIn).filter((one) => isInRoot(realPathOf(one) ?? "")),
  ]) {
    const target = realPathOf(link) ?? "";
    if (files.has(target) || folders.has(target)) links.set(link, target);
  }
  for (const link of tree.links) if (!links.has(link)) tree.omitted.set(link, "link");
  for (const sent of [...files.keys(), ...folders])
    if (tree.omitted.get(sent) !== "unreadable") tree.omitted.delete(sent);
  const libraries = [...modules].filter((file) => isCode(file) && (file !== mainFile() || imported.includes(file)));
  return { root, base, files, modules, libraries, folders, links, omitted: tree.omitted };
}

/** Returns the paths of the packages that are installed or linked in a folder. */
export function packagesIn(folder: string): readonly string[] {
  const list = (parent: string): readonly string[] =>
    (unlessFailing(() => readdirSync(parent)) ?? [])
      .filter((name) => !name.startsWith("."))
      .flatMap((name) => (name.startsWith("@") ? list(path.join(parent, name)) : path.join(parent, name)));
  const installed = path.join(folder, "node_modules");
  return existsSync(installed) ? list(installed) : [];
}

/** Adds the modules that the driver's own list lacks: those outside the root, and those that only threads load. */
function withImports(
  first: readonly string[],
  { loaded, root }: { readonly loaded: ReadonlySet<string>; readonly root: string | undefined },
): ReadonlySet<string> {
  const found = new Set(first);
  for (const file of found) {
    if (!isCode(file)) continue;
    for (const [, word, specifier = ""] of codeOf(file).matchAll(
      /\b(from|import|require)\s*\(?\s*["']([^"'\n]+)["']/g,
    )) {
      const load = word === "require" ? word : "import";
      const next = sentFileOf({ specifier, importer: pathToFileURL(file).href, load }, root);
      if (next !== undefined && (isCode(next) || loaded.has(next) || word === "from")) found.add(next);
    }
  }
  return found;
}

/** Without a root, everything beside the modules is left out. */
function treeBeside(modules: ReadonlySet<string>): ProjectTree {
  const folders = [...new Set([...modules].map((file) => path.dirname(file)))];
  const others = folders.flatMap((folder) =>
    (unlessFailing(() => readdirSync(folder)) ?? [])
      .filter((name) => name !== "node_modules")
      .map((name) => path.join(folder, name)),
  );
  return { files: new Map(), folders: [], links: [], omitted: new Map(others.map((file) => [file, "no-root"])) };
}

/** Returns the required files, and as many others as fit, the smallest first. Adds the rest to the omissions of the tree. */
function withinLimits(required: readonly string[], tree: ProjectTree, bytesMax: number): ReadonlyMap<string, number> {
  const files = new Map(required.map((file) => [file, sizeOf(file) ?? 0]));
  let totalBytes = [...files.values()].reduce((sum, bytes) => sum + bytes, 0);
  if (totalBytes > projectBytesMax) {
    const [largest] = [...files].reduce((one, other) => (other[1] > one[1] ? other : one));
    const what = `the imported and included files of the project must have at most ${projectBytesMax} bytes, got ${totalBytes}`;
    throw new RuntimeError(
      "cannot-travel",
      `${what}; the largest is ${largest}: put it on shared storage, or into a package on the workers`,
    );
  }
  const others = [...tree.files.keys()]
    .filter((file) => !files.has(file))
    .sort()
    .map((file) => ({ file, bytes: sizeOf(file) }));
  for (const { file, bytes } of others.sort((left, right) => (left.bytes ?? 0) - (right.bytes ?? 0))) {
    if (bytes === undefined) tree.omitted.set(file, "unreadable");
    else if (bytes > fileBytesMax || totalBytes + bytes > bytesMax || files.size >= filesMax)
      tree.omitted.set(file, "too-large");
    else if (holdsKey(file)) tree.omitted.set(file, "secret");
    else {
      files.set(file, bytes);
      totalBytes += bytes;
    }
  }
  return files;
}

/** undefined: it is no readable file. */
function sizeOf(file: string): number | undefined {
  return unlessFailing(() => {
    accessSync(file, constants.R_OK);
    const stats = statSync(file);
    return stats.isFile() ? stats.size : undefined;
  });
}

function isCode(file: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(file);
}
