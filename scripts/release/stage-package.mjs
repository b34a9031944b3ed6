// @ts-check
// Copies a built package into a folder, as it goes to the registry.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { root, sourceCondition } from "./published-packages.mjs";

/** @import { PublishedPackage } from "./published-packages.mjs" */

/**
 * Returns the web address of the repository, such as https://host/owner/name; undefined: the remote has none.
 * @returns {string | undefined}
 */
export function repositoryUrl() {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = process.env;
  if (server !== undefined && name !== undefined) return `${server}/${name}`;
  const { stdout } = spawnSync("git", ["remote", "get-url", "origin"], { cwd: root, encoding: "utf8" });
  const [, host, path_] =
    /^(?:https:\/\/(?:[^/]*@)?|ssh:\/\/git@|git@)([^/:]+)[/:](.+?)(?:\.git)?\s*$/.exec(stdout) ?? [];
  return host === undefined || path_ === undefined ? undefined : `https://${host}/${path_}`;
}

/**
 * Replaces the contents of the folder `stage`.
 * @param {PublishedPackage} published
 * @param {string} stage
 * @param {string | undefined} repository The web address that the manifest and the links name.
 * @returns {void}
 */
export function stagePackage(published, stage, repository) {
  const { folder, manifest } = published;
  const source = path.join(root, folder);
  rmSync(stage, { recursive: true, force: true });
  for (const name of manifest.files) cpSync(path.join(source, name), path.join(stage, name), { recursive: true });
  writeFileSync(path.join(stage, "package.json"), publishedManifest(published, repository));
  if (repository === undefined) return;
  for (const name of ["README.md", "CHANGELOG.md"])
    writeFileSync(path.join(stage, name), linkToRepository(`${folder}/${name}`, `${repository}/blob/HEAD`));
}

/**
 * Returns the manifest without the source condition and the development part, and with the addresses of the repository.
 * @param {PublishedPackage} published
 * @param {string | undefined} repository
 * @returns {string}
 */
export function publishedManifest({ folder, manifest }, repository) {
  const addresses =
    repository === undefined
      ? {}
      : {
          repository: { type: "git", url: `git+${repository}.git`, directory: folder },
          homepage: `${repository}/tree/HEAD/${folder}#readme`,
          bugs: `${repository}/issues`,
        };
  const publishConfig = { access: manifest.publishConfig.access };
  const fields = { ...manifest, ...addresses, publishConfig, scripts: undefined, devDependencies: undefined };
  return JSON.stringify(
    fields,
    (key, /** @type {unknown} */ value) => (key === sourceCondition ? undefined : value),
    2,
  );
}

/**
 * Returns a document with absolute links, because users read it outside the repository.
 * @type {(document: string, base: string) => string}
 */
function linkToRepository(document, base) {
  const markdown = readFileSync(path.join(root, document), "utf8");
  return markdown.replaceAll(/\]\((?![a-z]+:|#)([^)]+)\)/g, (_, /** @type {string} */ link) => {
    const target = path.posix.join(path.posix.dirname(document), link);
    const [file = ""] = target.split("#");
    if (!existsSync(path.join(root, file))) throw new Error(`${document} links to ${link}, which does not exist`);
    return `](${base}/${target})`;
  });
}
