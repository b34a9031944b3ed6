import path from "node:path";
import { root } from "../release/published-packages.mjs";
import { createProject, type Project } from "./project.ts";
import { releases } from "./releases.ts";

/** Returns a temporary folder with the files of a release or a commit. The clone must have the whole history. */
export function releaseTree(release: string): Project {
  const tree = createProject();
  tree.run([
    "git",
    "-C",
    root,
    "archive",
    "--output",
    path.join(tree.folder, "tree.tar"),
    releases[release] ?? release,
  ]);
  tree.run(["tar", "-xf", "tree.tar"]);
  return tree;
}
