// Builds the published packages and packs each into a tarball, as it goes to the registry.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { publishedPackages, root, sourceCondition, type PublishedPackage } from "./published-packages.mjs";
import { run } from "./run.mjs";

/** Returns the web address of the repository, such as https://host/owner/name; undefined: the remote has none. */
export function repositoryUrl(): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (server !== undefined && name !== undefined) return `${server}/${name}`;
  const { stdout } = spawnSync("git", ["remote", "get-url", "origin"], { cwd: root, encoding: "utf8" });
  const [, host, path_] =
    /^(?:https:\/\/(?:[^/]*@)?|ssh:\/\/git@|git@)([^/:]+)[/:](.+?)(?:\.git)?\s*$/.exec(stdout) ?? [];
  return host === undefined || path_ === undefined ? undefined : `https://${host}/${path_}`;
}

/** Returns the paths of the tarballs. `repository` is the web address that their manifests and links name. */
export function packPackages(target: string, repository: string | undefined): readonly string[] {
  mkdirSync(target, { recursive: true });
  run([process.execPath, path.join(import.meta.dirname, "build.mjs")], { stdio: "inherit" });
  const packages = publishedPackages();
  const stage = mkdtempSync(path.join(tmpdir(), "tutti-stage-"));
  try {
    for (const one of packages) stagePackage(one, path.join(stage, one.name), repository);
    run(["npm", "pack", "--loglevel=error", "--pack-destination", target, ...packages.map(({ name }) => `./${name}`)], {
      cwd: stage,
    });
  } finally {
    rmSync(stage, { recursive: true, force: true });
  }
  removeOtherVersions(target);
  return packages.map(({ tarballName }) => path.join(target, tarballName));
}

/** Removes our tarballs of other versions, so that `npm install packs/*.tgz` and outdated overrides cannot install them. */
export function removeOtherVersions(folder: string): void {
  for (const { name, tarballName } of publishedPackages()) {
    const found = globSync(`tutti-${name}-[0-9]*.tgz`, { cwd: folder });
    for (const other of found.filter((file) => file !== tarballName)) rmSync(path.join(folder, other));
  }
}

function stagePackage(published: PublishedPackage, stage: string, repository: string | undefined): void {
  const { folder, manifest } = published;
  const source = path.join(root, folder);
  for (const name of manifest.files) cpSync(path.join(source, name), path.join(stage, name), { recursive: true });
  writeFileSync(path.join(stage, "package.json"), publishedManifest(published, repository));
  if (repository === undefined) return;
  for (const name of ["README.md", "CHANGELOG.md"])
    writeFileSync(path.join(stage, name), linkToRepository(`${folder}/${name}`, `${repository}/blob/HEAD`));
}

/** The manifest without the source condition and the development part, and with the addresses of the repository. */
function publishedManifest({ folder, manifest }: PublishedPackage, repository: string | undefined): string {
  const addresses =
    repository === undefined
      ? {}
      : {
          repository: { type: "git", url: `git+${repository}.git`, directory: folder },
          homepage: `${repository}/tree/HEAD/${folder}#readme`,
          bugs: `${repository}/issues`,
        };
  const fields = { ...manifest, ...addresses, scripts: undefined, devDependencies: undefined };
  return JSON.stringify(fields, (key, value: unknown) => (key === sourceCondition ? undefined : value), 2);
}

/** Returns a document with absolute links, because users read it outside the repository. */
function linkToRepository(document: string, base: string): string {
  const markdown = readFileSync(path.join(root, document), "utf8");
  return markdown.replaceAll(/\]\((?![a-z]+:|#)([^)]+)\)/g, (_, link: string) => {
    const target = path.posix.join(path.posix.dirname(document), link);
    const [file = ""] = target.split("#");
    if (!existsSync(path.join(root, file))) throw new Error(`${document} links to ${link}, which does not exist`);
    return `](${base}/${target})`;
  });
}
