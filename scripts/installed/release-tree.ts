import path from "node:path";
import { root } from "../release/published-packages.mjs";
import { createProject, type Project } from "./project.ts";

/** Returns a temporary folder with the files of a release. They come from the history, so the clone must not be shallow. */
export function releaseTree(release: string): Project {
  const tree = createProject();
  tree.run(["git", "-C", root, "archive", "--output", path.join(tree.folder, "tree.tar"), release]);
  tree.run(["tar", "-xf", "tree.tar"]);
  return tree;
}
