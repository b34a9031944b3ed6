import { readFileSync } from "node:fs";
import path from "node:path";
import remapping from "@jridgewell/remapping";
import type { Metafile, OutputFile, Plugin } from "esbuild";
import MagicString from "magic-string";
import { LateChunk, type LateChunkOptions } from "./late-chunk.ts";
import { mentionsIn, nameOf, parseModule, readChunk } from "./read-chunk.ts";
import { redirect } from "./redirect.ts";

/** Lets the files in the chunk of `src/index.ts` run at their first use. docs/design/0028-late-files.md has the design. */
export function lateFiles({ addon, imported }: Pick<LateChunkOptions, "addon" | "imported">): Plugin {
  return {
    name: "late-files",
    setup(build) {
      build.initialOptions.metafile = true;
      build.onEnd(({ outputFiles = [], metafile }) => {
        if (metafile === undefined) return;
        const main = fileNamed(
          outputFiles,
          path.resolve(build.initialOptions.absWorkingDir ?? "", mainChunkIn(metafile)),
        );
        const own = path.basename(main.path);
        const stem = own.replace(/\.js$/, "");
        const names = { name: `${stem}_files.cjs`, loader: `${stem}_loader.cjs` };
        const late = new LateChunk(main.text, { ...names, addon, imported });
        for (const file of outputFiles.filter((one) => one.path.endsWith(".js") && one !== main)) {
          const changed = useChunk(file.text, { chunk: late, own, addon });
          if (changed === undefined) continue;
          file.contents = Buffer.from(changed.toString());
          remap(fileNamed(outputFiles, `${file.path}.map`), changed);
        }
        const { chunk, factories } = late.print();
        const beside = (name: string): string => path.join(path.dirname(main.path), name);
        const map = fileNamed(outputFiles, `${main.path}.map`);
        remap(map, late);
        map.path = beside(`${names.name}.map`);
        main.contents = Buffer.from(chunk);
        const loader = readFileSync(new URL("late-loader.cjs", import.meta.url), "utf8");
        outputFiles.push(
          outputFile(beside(names.name), factories),
          outputFile(beside(names.loader), loader.replace("late-factories.cjs", names.name)),
        );
      });
    },
  };
}

function mainChunkIn({ outputs }: Metafile): string {
  const found = Object.keys(outputs).find((name) => "src/index.ts" in (outputs[name]?.inputs ?? {}));
  return found ?? "the chunk of src/index.ts";
}

function fileNamed(files: readonly OutputFile[], name: string): OutputFile {
  const file = files.find((one) => one.path === name);
  if (file === undefined) throw new Error(`esbuild has not written ${name}`);
  return file;
}

export function outputFile(name: string, text: string): OutputFile {
  return { path: name, text, contents: Buffer.from(text), hash: "" };
}

/** Lets a source map start at the changed text. */
function remap(map: OutputFile, changed: Pick<MagicString, "generateMap">): void {
  const changes = changed.generateMap({ hires: "boundary", source: "chunk" }).toString();
  map.contents = Buffer.from(remapping([changes, map.text], () => null).toString());
}

interface Imported {
  readonly chunk: LateChunk;
  /** The name of its file. */
  readonly own: string;
  readonly addon: string | undefined;
}

/** Lets another chunk take its names from the late one. undefined: it imports none. */
function useChunk(source: string, { chunk, own, addon }: Imported): MagicString | undefined {
  const { files, imports, exports } = readChunk(source);
  const statement = imports.find((one) => String(one.source.value).endsWith(`/${own}`));
  if (statement === undefined || statement.specifiers.length === 0) return undefined;
  const names = new Map(
    statement.specifiers.map((one) => [one.local.name, one.type === "ImportSpecifier" ? nameOf(one.imported) : ""]),
  );
  // Only a value can be exported.
  const exported = new Set(exports.values());
  const text = new MagicString(source);
  for (const mention of files.flatMap(({ statements }) => statements.flatMap(mentionsIn)))
    if (names.has(nameOf(mention.node)) && !exported.has(nameOf(mention.node))) redirect(text, mention);
  const lines = [`import { giveAddon as $giveAddon, late as $late, use as $use } from ${statement.source.raw};`];
  if (addon !== undefined && chunk.needsAddon([...names.values()]))
    lines.push(`import $addon from "${addon}";`, "$giveAddon($addon);");
  for (const [local, imported] of names) {
    const [file, name] = chunk.placeOf(imported);
    lines.push(`const ${local} = /* @__PURE__ */ ${exported.has(local) ? "$use" : "$late"}(${file}, "${name}");`);
  }
  text.update(statement.start, statement.end, lines.join("\n"));
  // If an inner variable had the name of an imported one, its declaration would now be a syntax error.
  parseModule(text.toString());
  return text;
}
