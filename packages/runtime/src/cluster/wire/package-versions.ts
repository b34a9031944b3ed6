import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

/** Field of a member's introduction with the versions of its packages, as JSON. Earlier releases do not send it. */
export const packagesField = "packages";

type Versions = Readonly<Record<string, string>>;

/** They run parts of each other's jobs, so their versions must be compatible. */
const ownPackages: readonly string[] = ["@tutti/runtime", "@tutti/dataset"];

/** The introduction has 16 KiB. */
const packagesMax = 150;

interface Manifest {
  readonly version?: string;
  readonly dependencies?: Versions;
}

/** Reads the nearest file of this name at or above the working directory. */
function nearestManifest(name: string): Manifest | undefined {
  for (let folder = process.cwd(); ; folder = path.dirname(folder)) {
    const file = path.join(folder, name);
    try {
      if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8")) as Manifest;
    } catch {
      return undefined;
    }
    if (path.dirname(folder) === folder) return undefined;
  }
}

/** Returns the installed versions of Tutti's packages and of the program's dependencies. */
export function installedVersions(): Versions {
  const names = new Set([...ownPackages, ...Object.keys(nearestManifest("package.json")?.dependencies ?? {})]);
  return Object.fromEntries(
    [...names].slice(0, packagesMax).flatMap((name) => {
      const version = nearestManifest(path.join("node_modules", name, "package.json"))?.version;
      return version === undefined ? [] : [[name, version]];
    }),
  );
}

/** Before 1.0, a minor release may be incompatible. */
function seriesOf(version: string): string {
  const [major, minor] = version.split(".");
  return major === "0" ? `0.${minor}` : `${major}`;
}

export interface VersionDifferences {
  /** Each describes a package. */
  readonly incompatible: readonly string[];
  readonly others: readonly string[];
}

/** Compares the packages that both the master and a member have. */
export function compareVersions(own: Versions, about: Readonly<Record<string, string>> = {}): VersionDifferences {
  const differing = Object.entries(JSON.parse(about[packagesField] ?? "{}") as Versions)
    .filter(([name, version]) => Object.hasOwn(own, name) && own[name] !== version)
    .map(([name, version]) => ({
      text: `${name} ${version} instead of the master's ${own[name]}`,
      isIncompatible: ownPackages.includes(name) && seriesOf(version) !== seriesOf(own[name] ?? ""),
    }));
  const texts = (wanted: boolean): string[] =>
    differing.flatMap((one) => (one.isIncompatible === wanted ? one.text : []));
  return { incompatible: texts(true), others: texts(false) };
}
