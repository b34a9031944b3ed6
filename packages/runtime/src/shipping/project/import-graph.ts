import path from "node:path";
import { pathToFileURL } from "node:url";
import { loadedFiles } from "./loaded-files.ts";
import { sentFileOf } from "./module-file-of.ts";
import { codeOf, foldersUpFrom, mainFile, manifestIn, packageFolderOf, projectFileOf } from "./project-paths.ts";

/** The files that functions refer to. */
export interface Needs {
  /** The modules that functions import by a path. */
  readonly byPath: readonly string[];
  /** The modules that functions import by the name of a package, or by an alias. */
  readonly byName: readonly string[];
  /** The files from which functions may load others. */
  readonly loaders: readonly string[];
  /** The files of the functions that have imports. */
  readonly importers: readonly string[];
}

export const noNeeds: Needs = { byPath: [], byName: [], loaders: [], importers: [] };

interface Import {
  readonly file: string;
  readonly isByPath: boolean;
}

/** The imports among the user's modules, as far as their text shows them. */
export interface ImportGraph {
  /** The modules that the driver has loaded. */
  readonly loaded: ReadonlySet<string>;
  /** Returns the modules that functions can load through the imports that `follows` accepts. */
  reach(needs: Needs, follows?: (one: Import) => boolean): ReadonlySet<string>;
  /** Returns the folders of the packages that the functions or these modules import by name. */
  namedPackages(needs: Needs, modules: Iterable<string>): ReadonlySet<string>;
}

const anyImport = /\b(from|import|require)\s*\(?\s*["']([^"'\n]+)["']/g;
const topLevelImport =
  /\b(?:from|import)\s*["'][^"'\n]+["']|^(?:(?:const|let|var)\b[^=;]+=\s*(?:\w+\()?)?require\([^)]*\)/gm;

export function createImportGraph(root: string | undefined): ImportGraph {
  const loaded = new Set([...loadedFiles().keys()].filter((file) => projectFileOf(file) !== undefined));
  const importsIn = (importer: string, code: string): readonly Import[] =>
    [...code.matchAll(anyImport)].flatMap(([, word, specifier = ""]) => {
      const load = word === "require" ? word : "import";
      const file = sentFileOf({ specifier, importer: pathToFileURL(importer).href, load }, root);
      return file !== undefined && (isCode(file) || loaded.has(file) || word === "from")
        ? { file, isByPath: isPath(specifier) }
        : [];
    });
  const known = new Map<string, readonly Import[]>();
  const importsOf = (file: string): readonly Import[] => {
    if (!known.has(file)) known.set(file, isCode(file) ? importsIn(file, codeOf(file)) : []);
    return known.get(file)!;
  };
  return {
    loaded,
    reach({ byPath, byName, loaders }, follows = () => true) {
      const filesOf = (imports: readonly Import[]): readonly string[] =>
        imports.filter(follows).map(({ file }) => file);
      // Workers run functions of the main module, but not its top level.
      const loadable = loaders.flatMap((file) =>
        file === mainFile() ? filesOf(importsIn(file, codeOf(file).replaceAll(topLevelImport, ""))) : file,
      );
      const found = new Set([...byPath, ...byName, ...loadable]);
      for (const file of found) for (const next of filesOf(importsOf(file))) found.add(next);
      return new Set([...found, ...loaders]);
    },
    namedPackages({ byName }, modules) {
      const named = [...modules].flatMap(importsOf).flatMap(({ file, isByPath }) => (isByPath ? [] : file));
      return new Set([...new Set([...byName, ...named])].flatMap((file) => packageAround(file) ?? []));
    },
  };
}

/** Returns the specifiers that a module may import on a worker. undefined stands for those that it computes. */
export function specifiersIn(file: string): readonly (string | undefined)[] {
  const code = !isCode(file) ? "" : file === mainFile() ? codeOf(file).replaceAll(topLevelImport, "") : codeOf(file);
  const named = Array.from(code.replaceAll(/\bimport type\b[^"']*["']/g, "").matchAll(anyImport), (match) => match[2]);
  return computesImports(code) ? [...named, undefined] : named;
}

export function computesImports(code: string): boolean {
  return /\b(?:import|require)\((?!\s*["'][^"']*["']\s*[,)])/.test(code);
}

/** Returns the folder of a file's package. It skips a manifest that only states the type of built modules. */
export function packageAround(file: string): string | undefined {
  const folder = path.dirname(file);
  return (
    foldersUpFrom(folder).find((one) => Object.keys(manifestIn(one)).some((key) => key !== "type")) ??
    packageFolderOf(folder)
  );
}

export function isPath(specifier: string): boolean {
  return /^(?:[./]|file:)/.test(specifier);
}

export function isCode(file: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(file);
}
