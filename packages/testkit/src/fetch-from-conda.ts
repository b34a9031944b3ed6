import path from "node:path";
import { cachedDirectory } from "./cached-directory.ts";
import { runTool } from "./run-tool.ts";

const installMsMax = 600_000;

/**
 * Returns the directory with the programs of a package of conda-forge. `node_modules/.cache` keeps it for the next run. Throws with the
 * output of micromamba if that is missing or fails.
 */
export function fetchFromConda(name: string, version: string): string {
  const wanted = `${name}=${version}`;
  const fill = (directory: string): void => {
    const options = ["--yes", "--quiet", "--override-channels", "--channel", "conda-forge"];
    runTool(["micromamba", "create", ...options, "--prefix", path.join(directory, "env"), wanted], {
      timeout: installMsMax,
    });
  };
  return path.join(cachedDirectory(name, { contents: wanted, fill }), "env/bin");
}
