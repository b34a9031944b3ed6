import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { ModuleBundle } from "../../closure/module-bundle.ts";
import type { Relocation } from "../../closure/relocation.ts";
import { RuntimeError } from "../../runtime-error.ts";

/**
 * Writes the files of a bundle below `directory`, even if this machine has the same files, because they may change.
 * Packages are resolved from the folder in which the worker was started.
 */
export function unpackBundle({ hash, base, files }: ModuleBundle, directory: string): Relocation {
  const root = path.join(directory, "modules", path.basename(hash));
  for (const { path: below, text, type } of files) {
    const target = path.resolve(root, below);
    if (!target.startsWith(root + path.sep)) {
      throw new RuntimeError("invalid-argument", `a module bundle has a path outside its directory: ${below}`);
    }
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, text);
    writeFileSync(path.join(path.dirname(target), "package.json"), JSON.stringify({ type }));
  }
  const packages = path.join(process.cwd(), "node_modules");
  const link = path.join(root, "node_modules");
  // On Windows, a symbolic link needs a privilege and a junction does not. Other systems ignore the type.
  if (existsSync(packages) && !existsSync(link)) symlinkSync(packages, link, "junction");
  return { from: base, to: `${pathToFileURL(root).href}/` };
}
