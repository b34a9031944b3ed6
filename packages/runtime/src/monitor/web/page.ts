import { readFile } from "node:fs/promises";
import path from "node:path";

/**
 * Returns the page as one document that loads nothing else. The build replaces this module by its result, so the
 * published package needs neither these files nor a bundler.
 */
export async function loadPage(folder: string = path.join(import.meta.dirname, "page")): Promise<string> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    entryPoints: [path.join(folder, "main.tsx"), path.join(folder, "page.css")],
    banner: { js: "/*! Contains Preact. MIT License, Copyright (c) 2015-present Jason Miller */" },
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    outdir: folder,
    write: false,
  });
  const textOf = (extension: string): string => outputFiles.find((file) => file.path.endsWith(extension))?.text ?? "";
  return (await readFile(path.join(folder, "page.html"), "utf8"))
    .replace('<link rel="stylesheet" href="page.css" />', () => `<style>${textOf(".css")}</style>`)
    .replace('<script type="module" src="main.tsx">', () => `<script type="module">${textOf(".js")}`);
}
