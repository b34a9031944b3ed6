import { readFileSync } from "node:fs";
import path from "node:path";
import remapping from "@jridgewell/remapping";
import type { AnyNode, ImportDeclaration } from "acorn";
import type { Metafile, OutputFile, Plugin } from "esbuild";
import MagicString from "magic-string";
import { LateChunk, type LateChunkOptions } from "./late-chunk.ts";
import { mentionsIn, nameOf, parseModule, readChunk } from "./read-chunk.ts";
import { redirect } from "./redirect.ts";

/** Lets the declarations in the chunk of `src/index.ts` run at their first use. docs/internals/design/0028-late-files.md has the design. */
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
        const users = outputFiles.flatMap((file) => (file.path.endsWith(".js") ? (userOf(file, own) ?? []) : []));
        const reexported = users.flatMap(({ names, exported }) => exported.flatMap((one) => names.get(one) ?? []));
        const late = new LateChunk(main.text, { ...names, reexported, addon, imported });
        for (const user of users) {
          const { file } = user;
          const changed = useChunk(user, late, addon);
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

/** Another chunk that imports names from the late one. */
interface User {
  readonly file: OutputFile;
  readonly statements: readonly AnyNode[];
  readonly importing: ImportDeclaration;
  /** The imported name for each local one. */
  readonly names: ReadonlyMap<string, string>;
  /** The local names of its exports. */
  readonly exported: readonly string[];
}

/** `own`: the name of the late chunk. undefined: the file imports no name from it. */
function userOf(file: OutputFile, own: string): User | undefined {
  if (!file.text.includes(`/${own}"`)) return undefined;
  const { files, imports, exports } = readChunk(file.text);
  const importing = imports.find((one) => String(one.source.value).endsWith(`/${own}`));
  if (importing === undefined || importing.specifiers.length === 0) return undefined;
  const names = new Map(
    importing.specifiers.map((one) => [one.local.name, one.type === "ImportSpecifier" ? nameOf(one.imported) : ""]),
  );
  const statements = files.flatMap((one) => one.statements);
  return { file, statements, importing, names, exported: [...exports.values()] };
}

/** Lets another chunk take its names from the late one. */
function useChunk(user: User, chunk: LateChunk, addon: string | undefined): MagicString {
  const { file, statements, importing, names } = user;
  // Only a value can be exported.
  const exported = new Set(user.exported);
  const text = new MagicString(file.text);
  for (const mention of statements.flatMap(mentionsIn))
    if (names.has(nameOf(mention.node)) && !exported.has(nameOf(mention.node))) redirect(text, mention);
  const lines = [`import { giveAddon as $giveAddon, late as $late, use as $use } from ${importing.source.raw};`];
  if (addon !== undefined && chunk.needsAddon([...names.values()]))
    lines.push(`import $addon from "${addon}";`, "$giveAddon($addon);");
  for (const [local, imported] of names)
    lines.push(
      `const ${local} = /* @__PURE__ */ ${exported.has(local) ? "$use" : "$late"}(${chunk.placeOf(imported)});`,
    );
  text.update(importing.start, importing.end, lines.join("\n"));
  // If an inner variable had the name of an imported one, its declaration would now be a syntax error.
  parseModule(text.toString());
  return text;
}
