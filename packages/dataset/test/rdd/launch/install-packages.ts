import { globSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { runTool } from "@tutti/testkit";

export interface InstallOptions {
  /** A folder with the tarballs of `npm run pack`. undefined: the packages are packed first. */
  readonly packs?: string | undefined;
  /** Packages from the registry. */
  readonly others?: readonly string[];
}

/** Installs the published packages into a folder from tarballs, as users do. */
export function installPackages(folder: string, { packs, others = [] }: InstallOptions = {}): void {
  const timeout = 900_000;
  mkdirSync(folder, { recursive: true });
  const root = path.join(import.meta.dirname, "../../../../..");
  if (packs === undefined) runTool(["npm", "run", "pack", "--", "--destination", folder], { cwd: root, timeout });
  writeFileSync(path.join(folder, "package.json"), JSON.stringify({ type: "module" }));
  const tarballs = globSync(path.resolve(packs ?? folder, "*.tgz"));
  runTool(["npm", "install", ...tarballs, ...others], { cwd: folder, timeout });
}
