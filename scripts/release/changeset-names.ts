import { globSync, readFileSync } from "node:fs";
import path from "node:path";

/**
 * Returns the names of the changesets since a release. `changeset version` deletes their files, and leaves each name as a
 * comment in the changelogs.
 */
export function changesetsSince(release: string, tree: string): ReadonlySet<string> {
  const pending = globSync(".changeset/*.md", { cwd: tree }).map((file) => path.basename(file, ".md"));
  const consumed = globSync("packages/*/CHANGELOG.md", { cwd: tree }).flatMap((file) => {
    const [newer = ""] = readFileSync(path.join(tree, file), "utf8").split(`\n## ${release}\n`);
    return newer.match(/(?<=<!-- changeset )\S+/g) ?? [];
  });
  return new Set([...pending, ...consumed]);
}
