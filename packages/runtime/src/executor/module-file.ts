import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { RuntimeError } from "../runtime-error.ts";

/**
 * Returns the URL of the file `name` beside a module, in the sources and in the build. `moduleUrl` is undefined in a bundle
 * in CommonJS, which does not know its place.
 * @internal
 */
export function urlBeside(moduleUrl: string | undefined, name: string): string {
  if (moduleUrl === undefined) return `bundled:${name}.js`;
  return new URL(moduleUrl.endsWith(".ts") ? `./${name}.ts` : `./${name}.js`, moduleUrl).href;
}

/**
 * Throws if the file of a module is missing. Bundlers cause that: they move code into another file, and leave behind the
 * files that threads load.
 */
export function checkModuleFile(url: string, specifier: string): void {
  const isFile = url.startsWith("file:");
  if (isFile ? existsSync(fileURLToPath(url)) : !url.startsWith("bundled:")) return;
  throw new RuntimeError(
    "invalid-argument",
    `${specifier} has no file ${isFile ? fileURLToPath(url) : url.slice("bundled:".length)}, so a bundler has probably moved its ` +
      "code; keep @tutti/* out of the bundle: --packages=external for esbuild, externals for webpack, serverExternalPackages " +
      "for Next.js",
  );
}
