import { globSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import path from "node:path";
import { root } from "../../scripts/release/published-packages.mjs";
import { createProject, type Project } from "./project.ts";
import { releases } from "./releases.ts";

/** No check runs the tests of a release. */
const withoutTests = ":(exclude,glob)packages/*/test/**";

/**
 * Returns a temporary folder with the files of a release or a commit, or with those below `part`. The clone must have the
 * whole history.
 */
export function releaseTree(release: string, part: string = "."): Project {
  const tree = createProject();
  const archive = ["git", "-C", root, "archive", "--output", path.join(tree.folder, "tree.tar")];
  tree.run([...archive, releases[release] ?? release, part, withoutTests]);
  tree.run(["tar", "-xf", "tree.tar"]);
  return tree;
}

/** Returns a folder in which a release runs from its sources, with the other packages of this checkout. It needs `--conditions=@tutti/source`. */
export function releaseSources(release: string): string {
  const { folder } = releaseTree(release, "packages");
  const link = (target: string, name: string): void => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    symlinkSync(target, path.join(folder, name));
  };
  for (const name of globSync("packages/*/node_modules/{[!@.]*,@*/*}", { cwd: root }))
    if (!name.includes("@tutti")) link(realpathSync(path.join(root, name)), name);
  // A release may have private packages that this checkout lacks.
  for (const name of globSync("packages/*/package.json", { cwd: folder }).map((file) => path.dirname(file)))
    link(path.join(folder, name), `node_modules/@tutti/${path.basename(name)}`);
  return folder;
}
