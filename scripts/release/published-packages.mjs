// @ts-check
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {boolean} [private]
 * @property {readonly string[]} files
 * @property {{ readonly access: string, readonly directory: string }} publishConfig
 * @property {Readonly<Record<string, string | Readonly<Record<string, string>>>>} exports
 * @property {Readonly<Record<string, string>>} [dependencies]
 * @property {Readonly<Record<string, string>>} [peerDependencies]
 * @property {Readonly<Record<string, { optional: true }>>} [peerDependenciesMeta]
 * @property {Readonly<Record<string, string>>} [bin]
 */

/**
 * @typedef {object} Entry
 * @property {string} specifier The name that users import.
 * @property {string} source Relative to the package, as is `types`.
 * @property {string} types
 * @property {boolean} isInternal True if only Tutti's other packages import the entry.
 */

/**
 * @typedef {object} PublishedPackage
 * @property {string} name Without the scope.
 * @property {string} folder Relative to the root of the repository, with forward slashes.
 * @property {string} tarballName
 * @property {Manifest} manifest
 * @property {readonly Entry[]} entries
 */

/** The root of the repository. */
export const root = path.resolve(fileURLToPath(import.meta.url), "../../..");

/** The export condition with which the workspace runs on the sources. */
export const sourceCondition = "@tutti/source";

/**
 * Returns the packages that are not private, each after its dependencies and peers.
 * @returns {readonly PublishedPackage[]}
 */
export function publishedPackages() {
  const all = readdirSync(path.join(root, "packages"))
    .filter((name) => existsSync(path.join(root, "packages", name, "package.json")))
    .sort()
    .map(readPackage)
    .filter(({ manifest }) => manifest.private !== true);
  /** @type {(one: PublishedPackage) => readonly PublishedPackage[]} */
  const withDependencies = (one) => {
    const needed = { ...one.manifest.dependencies, ...one.manifest.peerDependencies };
    return [...all.filter(({ manifest }) => manifest.name in needed).flatMap(withDependencies), one];
  };
  return [...new Set(all.flatMap(withDependencies))];
}

/** @type {(name: string) => PublishedPackage} */
function readPackage(name) {
  const folder = `packages/${name}`;
  /** @type {Manifest} */
  const manifest = JSON.parse(readFileSync(path.join(root, folder, "package.json"), "utf8"));
  const entries = Object.entries(manifest.exports).flatMap(([key, target]) => {
    if (typeof target === "string") return [];
    const { [sourceCondition]: source, types } = target;
    const specifier = path.posix.join(manifest.name, key);
    return source && types ? [{ specifier, source, types, isInternal: key === "./internal" }] : [];
  });
  return { name, folder, tarballName: `tutti-${name}-${manifest.version}.tgz`, manifest, entries };
}
