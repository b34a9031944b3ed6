import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { isBuiltin } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { warnOnce, withLogger } from "@tutti/stdx";
import { createSync, type WriteEntry } from "tar";
import type { ModuleReference } from "../closure/graph/graph.ts";
import type { Logger } from "../../logger.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { hasState, type ThreadState } from "../state/state-options.ts";
import { entriesOf, readContent, type FileContent, folderEntry } from "./archive-entries.ts";
import type { PackedProject, ProjectBundle } from "./bundle.ts";
import { createImportGraph, isPath, noNeeds, type Needs } from "./import-graph.ts";
import { sentFileOf } from "./module-file-of.ts";
import { ownModuleFlags } from "./module-flags.ts";
import type { CheckedProject } from "./project-options.ts";
import { foldersUpFrom, isWithin, packageFolderOf, pathBelow, projectFileOf, rootAround } from "./project-paths.ts";
import { warnOfEdits, warnOfOmissions, watchDataFiles } from "./project-warnings.ts";
import { selectFiles, type Selection } from "./select-files.ts";

/** Compressing more would block the driver for so long that its links could fail. */
const compressedBytesMax = 8 * 1024 * 1024;

/** The imports of some functions. */
export interface Imports {
  readonly modules: readonly ModuleReference[];
  /** URLs of the files from which they may load others. */
  readonly loaderUrls: readonly string[];
}

/**
 * The project of one executor. It is packed when a function first needs it, and again only for a module that it lacks.
 */
export interface ProjectSnapshot {
  /** undefined: the functions need neither files nor settings. Throws `cannot-travel`. */
  bundleFor(imports: Imports): ProjectBundle | undefined;
  /** Returns a bundle with nothing but the modules and the files of `include`. */
  minimalBundle(): ProjectBundle;
  /** Returns the files that all functions so far need. undefined: they need none. */
  contents():
    | { readonly bundle: ProjectBundle; readonly selection: Selection; entries(): Iterable<WriteEntry> }
    | undefined;
}

export function createProjectSnapshot(options: CheckedProject, state: ThreadState, logger?: Logger): ProjectSnapshot {
  const flags = ownModuleFlags();
  const withoutFiles = hasState(state) ? bundleOf(undefined, state) : undefined;
  /** A later archive has the same versions of these files, so that no job runs two. */
  const contents = new Map<string, FileContent>();
  let needs: Needs = noNeeds;
  /** The needs that the current archive is known to meet. */
  const met = new Set<string>();
  let current:
    | { readonly bundle: ProjectBundle; readonly selection: Selection; readonly check: () => void }
    | undefined;

  const read = (file: string): FileContent => {
    try {
      if (!contents.has(file)) contents.set(file, readContent(file));
      return contents.get(file)!;
    } catch (cause) {
      throw new RuntimeError("cannot-travel", `the project's file ${file} cannot be read: ${String(cause)}`, { cause });
    }
  };

  const pack = (selection: Selection): ProjectBundle => {
    const { root, base, files, folders, modules } = selection;
    if (root === undefined && options.include.length > 0)
      warnOnce(
        "TUTTI_PORTABILITY",
        "project.include has no effect, because the program has no package.json; set project.root",
      );
    warnOfOmissions(selection);
    warnOfEdits(
      [...modules].filter((file) => !contents.has(file)),
      flags.loaders.length > 0,
    );
    const named = process.env["TSX_TSCONFIG_PATH"] ?? process.env["TS_NODE_PROJECT"];
    const configs =
      named === undefined
        ? foldersUpFrom(process.cwd()).map((one) => path.join(one, "tsconfig.json"))
        : [path.resolve(named)];
    const tsconfig = configs.find((file) => files.has(file));
    // A deployment may have removed all files of a running program, and an archive without entries is invalid.
    const top = files.size === 0 ? [folderEntry(".")] : [];
    const tar = Buffer.concat([...createSync({}, [...top, entriesOf(selection, read)])]);
    const project: PackedProject = {
      archive: gzipSync(tar, { level: tar.length > compressedBytesMax ? 0 : 3, chunkSize: 1024 * 1024 }),
      base: pathToFileURL(path.join(base, path.sep)).href,
      packageFolders: [...folders]
        .filter((one) => one !== base && existsSync(path.join(one, "node_modules")))
        .map((one) => pathBelow(base, one))
        .sort(),
      namedPackages: [...selection.namedPackages]
        .filter((one) => folders.has(one))
        .sort()
        .map((one) => ({
          folder: pathBelow(base, one),
          modules: [...modules]
            .filter((file) => isWithin(one, file))
            .map((file) => pathBelow(one, file))
            .sort(),
        })),
      flags,
      tsconfig: tsconfig && pathBelow(base, tsconfig),
    };
    return bundleOf(project, state);
  };

  return {
    bundleFor({ modules, loaderUrls }) {
      const added = needsOf([...modules, ...state.setup], loaderUrls, options.root);
      if (Object.values(added).flat().length === 0) return withoutFiles;
      const key = JSON.stringify(added);
      if (current === undefined || !met.has(key)) {
        const all = joinNeeds(needs, added);
        if (current === undefined || !meets(current.selection, added)) {
          const selection = withLogger(logger, () => selectFiles(options, all));
          current = { bundle: withLogger(logger, () => pack(selection)), selection, check: watchDataFiles(selection) };
        }
        needs = all;
        met.add(key);
      }
      withLogger(logger, current.check);
      return current.bundle;
    },
    contents() {
      const packed = current;
      return packed && { ...packed, entries: () => entriesOf(packed.selection, read) };
    },
    minimalBundle: () => pack(selectFiles(options, needs, { isMinimal: true })),
  };
}

export function needsOf(
  modules: readonly ModuleReference[],
  loaderUrls: readonly string[],
  root: string | undefined,
): Needs {
  const own = modules.filter((one) => sentFileOf(one, root) !== undefined || needsManifest(one));
  return {
    byPath: own.filter((one) => isPath(one.specifier)).flatMap((one) => sentFileOf(one, root) ?? []),
    byName: own.filter((one) => !isPath(one.specifier)).flatMap((one) => sentFileOf(one, root) ?? []),
    loaders: loaderUrls.flatMap((url) => projectFileOf(url) ?? []),
    importers: own.flatMap(({ importer }) => projectFileOf(importer) ?? []),
  };
}

/** True if some functions import or read files of the project. */
export function needsFiles({ modules, loaderUrls }: Imports): boolean {
  return Object.values(needsOf(modules, loaderUrls, undefined)).flat().length > 0;
}

function joinNeeds(left: Needs, right: Needs): Needs {
  const join = (kind: keyof Needs): readonly string[] => [...new Set([...left[kind], ...right[kind]])];
  return { byPath: join("byPath"), byName: join("byName"), loaders: join("loaders"), importers: join("importers") };
}

/** True if further functions can use the archive of a selection. */
function meets({ root, files, namedPackages }: Selection, needs: Needs): boolean {
  const graph = createImportGraph(root);
  const reached = graph.reach(needs);
  return (
    [...reached, ...needs.importers].every((file) => files.has(file)) &&
    [...graph.namedPackages(needs, reached)].every((folder) => namedPackages.has(folder))
  );
}

/**
 * True if a worker finds an installed package only through the project: by `#imports`, or in a member of a workspace.
 */
function needsManifest({ specifier, importer }: ModuleReference): boolean {
  const file = isBuiltin(specifier) ? undefined : projectFileOf(importer);
  if (file === undefined) return false;
  if (!isMember.has(file)) {
    const root = rootAround(path.dirname(file));
    isMember.set(file, root !== undefined && root !== packageFolderOf(path.dirname(file)));
  }
  return specifier.startsWith("#") || isMember.get(file) === true;
}

const isMember = new Map<string, boolean>();

function bundleOf(project: PackedProject | undefined, state: ThreadState): ProjectBundle {
  const { archive = "", ...about } = project ?? {};
  const hash = createHash("sha256")
    .update(JSON.stringify([about, state.setup, Object.entries(state.env)]))
    .update(archive);
  return { hash: hash.digest("hex"), project, ...state };
}
