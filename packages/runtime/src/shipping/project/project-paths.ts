import { existsSync, readFileSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir, tmpdir } from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";

/** The fields of a `package.json` that are read here. */
export interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly workspaces?: unknown;
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
  readonly devDependencies?: object;
  readonly os?: string | readonly string[];
  readonly cpu?: string | readonly string[];
  readonly libc?: string | readonly string[];
}

/** Each call with a new function asks about the same file several times. */
let lastParsed: { readonly url: string; readonly file: string } | undefined;

/** Returns the path of a `file:` URL or of an absolute path. undefined: it is neither. */
export function fileOf(url: string): string | undefined {
  if (!url.startsWith("file:")) return path.isAbsolute(url) ? url : undefined;
  if (lastParsed?.url !== url) lastParsed = { url, file: fileURLToPath(url) };
  return lastParsed.file;
}

/** Like {@link fileOf}, for files of the user only. */
export function projectFileOf(url: string): string | undefined {
  const file = fileOf(url);
  return file === undefined || isInstalled(file) || isOwnFile(file) ? undefined : file;
}

export function isInstalled(file: string): boolean {
  return `${path.sep}${file}${path.sep}`.includes(`${path.sep}node_modules${path.sep}`);
}

const ownFolders = new Map<string, boolean>();

const ownPackage =
  /^@tutti\/(?:compression|connectors|consensus|coord|dataset|link|runtime|spark-wire|stdx|testkit|topics)$/;

/**
 * True for a file of Tutti, also in a linked checkout. Workers have their own copy, and a second one would have other
 * classes.
 */
export function isOwnFile(file: string): boolean {
  const folder = path.dirname(file);
  if (!ownFolders.has(folder)) {
    const holder = packageFolderOf(folder);
    const name = holder === undefined ? undefined : manifestIn(holder).name;
    ownFolders.set(folder, ownPackage.test(name ?? ""));
  }
  return ownFolders.get(folder) === true;
}

/** Returns a folder and all folders above it, the nearest first. */
export function foldersUpFrom(folder: string): readonly string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...foldersUpFrom(parent)];
}

export function packageFolderOf(folder: string): string | undefined {
  return foldersUpFrom(folder).find((one) => existsSync(path.join(one, "package.json")));
}

/** True if `file` is the folder itself, or below it. */
export function isWithin(folder: string, file: string): boolean {
  return file === folder || file.startsWith(folder.endsWith(path.sep) ? folder : folder + path.sep);
}

/** Returns a relative path with slashes, as in archives and ignore files. */
export function pathBelow(folder: string, file: string): string {
  // `path.relative` is slow, and packing calls this several times for each file.
  const below = file.startsWith(folder + path.sep) ? file.slice(folder.length + 1) : path.relative(folder, file);
  return below.replaceAll(path.sep, "/");
}

export function isHomeOrAbove(folder: string): boolean {
  const home = unlessFailing(homedir) ?? "";
  return folder === path.dirname(folder) || (home !== "" && isWithin(folder, realPathOf(home) ?? home));
}

/**
 * Returns the root of the workspace around a folder, or else of its package. undefined: there is none below the home
 * directory.
 */
export function rootAround(folder: string): string | undefined {
  const folders = foldersUpFrom(folder).filter((one) => !isHomeOrAbove(one) && one !== tmpdir());
  const packages = folders.filter((one) => existsSync(path.join(one, "package.json")));
  const isWorkspace = (one: string): boolean =>
    existsSync(path.join(one, "pnpm-workspace.yaml")) || manifestIn(one).workspaces !== undefined;
  // A build may write a manifest into its output, only to state the type of its modules.
  const isMarker = (one: string): boolean =>
    Object.keys(manifestIn(one)).join() === "type" && !existsSync(path.join(one, "node_modules"));
  return folders.find(isWorkspace) ?? packages.find((one) => !isMarker(one)) ?? packages[0];
}

let main: { readonly file: string | undefined } | undefined;

/** Returns the file with which this process has started. */
export function mainFile(): string | undefined {
  const [, given = ""] = process.argv;
  return (main ??= {
    file: path.isAbsolute(given) ? unlessFailing(() => createRequire(given).resolve(given)) : undefined,
  }).file;
}

/** undefined: nothing is there. */
export function realPathOf(file: string): string | undefined {
  return unlessFailing(() => realpathSync(file));
}

/** Returns the real folder of the package that a name means in a folder. undefined: it is not installed. */
export function installedFolderOf(name: string, from: string): string | undefined {
  const found = findInstalled(name, from);
  return found && realPathOf(found);
}

/** Like {@link installedFolderOf}, without following links. */
export function findInstalled(name: string, from: string): string | undefined {
  return foldersUpFrom(from)
    .map((one) => path.join(one, "node_modules", name))
    .find((one) => existsSync(path.join(one, "package.json")));
}

/** Returns the manifest of a folder. It is empty if there is no valid one. */
export function manifestIn(folder: string): Manifest {
  return unlessFailing(() => JSON.parse(textOf(path.join(folder, "package.json")) || "{}") as Manifest) ?? {};
}

/** Returns the text of a file. It is empty if the file cannot be read. */
export function textOf(file: string): string {
  return unlessFailing(() => readFileSync(file, "utf8")) ?? "";
}

/** Returns the text of a module without its usual comments. */
export function codeOf(file: string): string {
  return textOf(file).replaceAll(/(?<=^|[\s;])(?:\/\/.*|\/\*[^]*?\*\/)/g, "");
}

/** For look-ups whose failure means "none". */
export function unlessFailing<T>(lookUp: () => T): T | undefined {
  try {
    return lookUp();
  } catch {
    return undefined;
  }
}
