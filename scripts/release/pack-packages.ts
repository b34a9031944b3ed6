// Builds the published packages and packs each into a tarball, as it goes to the registry.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly files: readonly string[];
  readonly exports: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
  readonly publishConfig: { readonly exports: Readonly<Record<string, unknown>>; readonly access: string };
}

export interface PublishedPackage {
  readonly manifest: Manifest;
  /** Relative to the root of the repository. */
  readonly folder: string;
}

export interface PackedPackage extends PublishedPackage {
  readonly tarball: string;
}

const root = path.resolve(import.meta.dirname, "../..");

/** Returns what the command prints. Throws with its whole output if it fails. */
export function run(command: string, args: readonly string[], cwd: string = root): string {
  const result = spawnSync(command, args, { cwd, encoding: "utf8", timeout: 600_000 });
  if (result.status === 0) return result.stdout;
  const output = `${result.stdout}${result.stderr}${String(result.error ?? "")}`;
  throw new Error(`${command} ${args.join(" ")} in ${cwd}\n${output}`);
}

/** Returns the web address of the repository, such as https://host/owner/name; undefined: the remote has none. */
export function repositoryUrl(): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (server !== undefined && name !== undefined) return `${server}/${name}`;
  const { stdout } = spawnSync("git", ["remote", "get-url", "origin"], { cwd: root, encoding: "utf8" });
  const [, host, path_] = /^(?:https:\/\/|ssh:\/\/git@|git@)([^/:]+)[/:](.+?)(?:\.git)?\s*$/.exec(stdout) ?? [];
  return host === undefined || path_ === undefined ? undefined : `https://${host}/${path_}`;
}

/** Returns the packages that are not private, each after its dependencies and peers. */
export function publishedPackages(): readonly PublishedPackage[] {
  const all = globSync("packages/*/package.json", { cwd: root })
    .sort()
    .map((file) => ({ folder: path.dirname(file), manifest: readManifest(file) }))
    .filter(({ manifest }) => manifest.private !== true);
  const withDependencies = (one: PublishedPackage): readonly PublishedPackage[] => {
    const needed = { ...one.manifest.dependencies, ...one.manifest.peerDependencies };
    return [...all.filter(({ manifest }) => manifest.name in needed).flatMap(withDependencies), one];
  };
  return [...new Set(all.flatMap(withDependencies))];
}

export function packPackages(target: string, repository?: string): readonly PackedPackage[] {
  mkdirSync(target, { recursive: true });
  return publishedPackages().map(({ folder, manifest }) => ({
    folder,
    manifest,
    tarball: packPackage(folder, manifest, target, repository),
  }));
}

function readManifest(file: string): Manifest {
  return JSON.parse(readFileSync(path.join(root, file), "utf8")) as Manifest;
}

function packPackage(folder: string, manifest: Manifest, target: string, repository: string | undefined): string {
  const source = path.join(root, folder);
  run("npm", ["run", "build"], source);
  const stage = mkdtempSync(path.join(tmpdir(), "tutti-stage-"));
  try {
    for (const name of manifest.files) cpSync(path.join(source, name), path.join(stage, name), { recursive: true });
    writeFileSync(
      path.join(stage, "package.json"),
      JSON.stringify(publishedManifest(manifest, folder, repository), null, 2),
    );
    if (repository !== undefined) {
      const readme = readFileSync(path.join(source, "README.md"), "utf8");
      writeFileSync(path.join(stage, "README.md"), linkToRepository(readme, folder, `${repository}/blob/HEAD`));
    }
    const [packed] = JSON.parse(run("npm", ["pack", "--json", "--pack-destination", target], stage)) as [
      { readonly filename: string },
    ];
    return path.join(target, packed.filename);
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
}

/** The manifest without the source condition and the development part, and with the addresses of the repository. */
function publishedManifest(manifest: Manifest, folder: string, repository: string | undefined): object {
  const addresses =
    repository === undefined
      ? {}
      : {
          repository: { type: "git", url: `git+${repository}.git`, directory: folder },
          homepage: `${repository}/tree/HEAD/${folder}#readme`,
          bugs: `${repository}/issues`,
        };
  const { exports, access } = manifest.publishConfig;
  return {
    ...manifest,
    ...addresses,
    exports,
    publishConfig: { access },
    scripts: undefined,
    devDependencies: undefined,
  };
}

/** Makes relative links absolute, because the registry shows the README outside the repository. */
function linkToRepository(markdown: string, folder: string, base: string): string {
  return markdown.replaceAll(/\]\((?![a-z]+:|#)([^)]+)\)/g, (_, link: string) => {
    const target = path.posix.join(folder, link);
    const [file = ""] = target.split("#");
    if (!existsSync(path.join(root, file)))
      throw new Error(`${folder}/README.md links to ${link}, which does not exist`);
    return `](${base}/${target})`;
  });
}
