import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { cachedDirectory } from "./cached-directory.ts";
import { runTool } from "./run-tool.ts";

const installMsMax = 600_000;

/** Returns the URL of a package's module. Installs the package into `node_modules/.cache` if needed. */
export function fetchFromNpm(name: string, version: string, module: string = name): string {
  const contents = JSON.stringify({ private: true, dependencies: { [name]: version } });
  const fill = (cwd: string): void => {
    writeFileSync(path.join(cwd, "package.json"), contents);
    runTool(["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd, timeout: installMsMax });
  };
  const directory = cachedDirectory(`${name.replaceAll(/\W+/g, "")}-${version}`, { contents, fill });
  return pathToFileURL(createRequire(path.join(directory, "package.json")).resolve(module)).href;
}
