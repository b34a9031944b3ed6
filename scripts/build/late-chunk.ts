import { Script } from "node:vm";
import type { AnyNode, ImportDeclaration } from "acorn";
import MagicString, { type SourceMap, type SourceMapOptions } from "magic-string";
import { declaredBy, mentionsIn, nameOf, readChunk } from "./read-chunk.ts";
import { redirect } from "./redirect.ts";
import type { Chunk, ChunkFile, Mention } from "./read-chunk.ts";

export interface LateChunkOptions {
  /** The name of the module with the factories. */
  readonly name: string;
  /** The name of the copy of `late-loader.cjs`. */
  readonly loader: string;
  /** A package that the chunk must not import. Its importers hand it over. */
  readonly addon?: string | undefined;
  /** Modules of Node.js that stay imports, although they are slow. */
  readonly imported?: RegExp | undefined;
}

/** Globals that tests replace, and that a file must therefore read when the package is imported. */
const replacedGlobal =
  /^(?:Date|process|performance|console|fetch|queueMicrotask|(?:set|clear)(?:Timeout|Interval|Immediate))$/;

/** Modules of Node.js that take milliseconds to import. The others stay imports, above all `timers`, which tests replace. */
const slowBuiltin = /^node:(?:child_process|crypto|dns|fs|module|net|querystring|stream|util|v8|zlib)\b/;

/** Surrounds each factory until its place is known. */
const fence = "\0";

/**
 * Moves each source file of a chunk into a factory, which runs at the first use of one of its names. A name from another file becomes
 * `name.v`, whose getter does that. The factories get a module of their own, and the chunk exports only `use`, `late` and `giveAddon`.
 */
export class LateChunk {
  readonly #text: MagicString;
  readonly #chunk: Chunk;
  readonly #options: LateChunkOptions;
  readonly #declaringFiles = new Map<string, ChunkFile>();
  /** The expression for each imported name. */
  readonly #imported = new Map<string, string>();
  /** Expressions that stay in the chunk. */
  readonly #outer: string[] = [];
  /** For each file, its names that others use. */
  readonly #exported: readonly Set<string>[];
  /** For each file, the files whose names it uses. */
  readonly #usedFiles: readonly Set<ChunkFile>[];
  /** The imported names of each slow module of Node.js. */
  readonly #builtins: Record<string, string[]> = {};
  /** The imports and the checks that stay in the chunk. */
  readonly #opening: string[] = [];
  /** The files that run when the chunk is imported. */
  readonly #starting: ChunkFile[] = [];
  readonly #usersOfAddon = new Set<ChunkFile>();

  constructor(source: string, options: LateChunkOptions) {
    this.#text = new MagicString(source);
    this.#chunk = readChunk(source);
    this.#options = options;
    const { files, imports, exports } = this.#chunk;
    this.#exported = files.map(() => new Set());
    this.#usedFiles = files.map(() => new Set());
    for (const file of files)
      for (const name of file.statements.flatMap(declaredBy)) this.#declaringFiles.set(name, file);
    for (const one of imports) this.#addImport(one);
    for (const local of exports.values()) this.#exported[this.#fileOf(local).index]?.add(local);
    this.#rewrite();
  }

  /** Returns the arguments of `use` for an export of the original chunk. */
  placeOf(exported: string): readonly [file: number, name: string] {
    const local = this.#chunk.exports.get(exported) ?? exported;
    return [this.#fileOf(local).index, local];
  }

  /** True if the addon can be reached from some of these exports. */
  needsAddon(exported: readonly string[]): boolean {
    const reached = new Set(exported.map((name) => this.#fileOf(this.placeOf(name)[1])));
    for (const file of reached) for (const used of this.#usedFiles[file.index] ?? []) reached.add(used);
    return [...reached].some((file) => this.#usersOfAddon.has(file));
  }

  /** Returns the source map from the module with the factories to the original chunk. */
  generateMap(options: SourceMapOptions): SourceMap {
    return this.#text.generateMap(options);
  }

  /** Returns the new text of the chunk, and that of the module with the factories. */
  print(): { readonly chunk: string; readonly factories: string } {
    const { name, loader } = this.#options;
    const parts = this.#text.toString().split(fence);
    const places: string[] = [];
    let line = 0;
    let start = 0;
    for (const [index, part] of parts.entries()) {
      const end = start + Buffer.byteLength(part);
      if (index % 2 === 1) places.push(`[${line}, ${start}, ${end}]`);
      line += part.split("\n").length - 1;
      start = end;
    }
    const factories = `${parts.join("")}// ${name}\n`;
    // If an inner variable had the name of a top-level one, its declaration would now be a syntax error.
    void new Script(factories, { filename: name });
    const chunk = [
      ...this.#opening,
      `import { openFiles as $openFiles } from "./${loader}";`,
      "let $addon;",
      "export const giveAddon = (addon) => void ($addon = addon);",
      "const { use, late, builtin: $builtin } = $openFiles({",
      `  name: "${name}",`,
      `  places: [${places.join(", ")}],`,
      `  nameStart: ${start + "// ".length},`,
      `  builtins: ${JSON.stringify(this.#builtins)},`,
      `  outer: [\n${this.#outer.map((one) => `    () => ${one},\n`).join("")}  ],`,
      "});",
      "export { use, late };",
      ...this.#starting.map((file) => `use(${file.index}, ""); // ${file.name}`),
    ];
    return { chunk: `${chunk.join("\n")}\n`, factories };
  }

  #addImport(statement: ImportDeclaration): void {
    const from = String(statement.source.value);
    const named = statement.specifiers.filter((one) => one.type === "ImportSpecifier");
    const isSlow = slowBuiltin.test(from) && this.#options.imported?.test(from) !== true;
    if (from === this.#options.addon) {
      for (const { local } of statement.specifiers) this.#imported.set(local.name, "$addon");
    } else if (isSlow && named.length === statement.specifiers.length) {
      for (const { local, imported } of named) {
        this.#builtins[from] = [...new Set([...(this.#builtins[from] ?? []), nameOf(imported)])];
        this.#imported.set(local.name, `$builtin("${from}").${nameOf(imported)}`);
      }
    } else {
      for (const { local } of statement.specifiers) this.#imported.set(local.name, local.name);
      this.#opening.push(this.#textOf(statement));
    }
  }

  #rewrite(): void {
    const { files, imports, program } = this.#chunk;
    const checks = files.flatMap(({ statements }) => statements.filter((one) => this.#isCheck(one)));
    this.#opening.push(...checks.map((one) => this.#textOf(one)));
    const exports = program.body.filter(({ type }) => type === "ExportNamedDeclaration");
    const mentions = files.map(({ statements }) =>
      statements.filter((one) => !checks.includes(one)).flatMap(mentionsIn),
    );
    const bindings = files.map((file) => this.#redirectAll(file, mentions[file.index] ?? []));
    for (const { start, end } of [...imports, ...checks, ...exports]) this.#text.remove(start, end);
    for (const file of files) this.#wrap(file, bindings[file.index] ?? [], mentions[file.index] ?? []);
    this.#starting.push(...files.filter(({ index }) => mentions[index]?.some(readsReplacedGlobal)));
    this.#text.prepend("exports.factories = [\n").append("];\n");
  }

  /** True for the check of the version of Node.js, which must fail when the package is imported. */
  #isCheck(statement: AnyNode): boolean {
    return statement.type === "IfStatement" && this.#textOf(statement).includes(" requires Node.js ");
  }

  /** Rewrites the mentions of a file, and returns the declarations of its references. */
  #redirectAll(file: ChunkFile, mentions: readonly Mention[]): readonly string[] {
    const bindings = new Set<string>();
    for (const mention of mentions) {
      const { node } = mention;
      const name = nameOf(node);
      const declaring = this.#declaringFiles.get(name);
      const imported = this.#imported.get(name);
      if (node.type !== "Identifier") bindings.add(this.#moveOut(node));
      else if (imported !== undefined) {
        if (imported === "$addon") this.#usersOfAddon.add(file);
        bindings.add(`${name} = $outer[${this.#outerIndex(imported)}]`);
        redirect(this.#text, mention);
      } else if (declaring !== undefined && declaring !== file) {
        this.#exported[declaring.index]?.add(name);
        this.#usedFiles[file.index]?.add(declaring);
        bindings.add(`${name} = $late(${declaring.index}, "${name}")`);
        redirect(this.#text, mention);
      }
    }
    return [...bindings];
  }

  /** Replaces `import()` or a member of `import.meta`, which a script cannot have, by a reference. Returns its declaration. */
  #moveOut(node: AnyNode): string {
    let expression = this.#textOf(node);
    let replaced: Pick<AnyNode, "start" | "end"> = node;
    let call = "";
    if (node.type === "ImportExpression" && node.source.type === "Literal") {
      // Bundlers follow it. Only in a `try` do they accept that an optional package is missing.
      expression = `async () => { try { return await ${expression}; } catch (thrown) { throw thrown; } }`;
      call = "()";
    } else if (node.type === "ImportExpression") {
      const opening = this.#textOf({ start: node.start, end: node.source.start });
      const parameters = node.options === null ? "specifier" : "specifier, options";
      expression = `(${parameters}) => ${opening}${parameters})`;
      replaced = { start: node.start, end: node.start + "import".length };
    } else if (expression === "import.meta.resolve") expression = "(specifier) => import.meta.resolve(specifier)";
    const index = this.#outerIndex(expression);
    this.#text.update(replaced.start, replaced.end, `(0, $outer${index}.v)${call}`);
    return `$outer${index} = $outer[${index}]`;
  }

  #wrap(file: ChunkFile, bindings: readonly string[], mentions: readonly Mention[]): void {
    const exported = this.#exported[file.index] ?? new Set();
    const changed = mentions.find((one) => !one.isImmediate && one.isAssigned && exported.has(nameOf(one.node)));
    if (changed !== undefined)
      throw new Error(
        `${file.name}: other files would not see that ${nameOf(changed.node)} is assigned; export a function`,
      );
    const acts = file.statements.some((one) => declaredBy(one).length === 0 && !this.#isCheck(one));
    if (acts && exported.size === 0)
      throw new Error(`${file.name} would never run, because no name of it is used; export a function, and call it`);
    const declarations = bindings.length === 0 ? "" : ` const ${bindings.join(", ")};`;
    const { start = 0 } = file.statements[0] ?? {};
    const { end = 0 } = file.statements.at(-1) ?? {};
    this.#text.appendLeft(start, `${fence}(function ($late, $outer) { "use strict";${declarations}\n`);
    this.#text.appendRight(end, `\n${this.#keep(mentions)}return { ${[...exported].join(", ")} }; })${fence},`);
  }

  /** Keeps the variables that define classes in scope. V8 drops those that no function uses, but a class needs them on another thread. */
  #keep(mentions: readonly Mention[]): string {
    const names = mentions
      .filter(({ isImmediate, isInClass }) => isImmediate && isInClass)
      .map(({ node }) => nameOf(node))
      .filter((name) => this.#declaringFiles.has(name) || this.#imported.has(name));
    return names.length === 0 ? "" : `void (() => [${[...new Set(names)].join(", ")}]); `;
  }

  #outerIndex(expression: string): number {
    const index = this.#outer.indexOf(expression);
    return index === -1 ? this.#outer.push(expression) - 1 : index;
  }

  #fileOf(name: string): ChunkFile {
    const file = this.#declaringFiles.get(name);
    if (file === undefined) throw new Error(`${this.#options.name} does not declare ${name}`);
    return file;
  }

  #textOf({ start, end }: Pick<AnyNode, "start" | "end">): string {
    return this.#text.original.slice(start, end);
  }
}

function readsReplacedGlobal({ node, parent, isImmediate }: Mention): boolean {
  const isPlatform = parent.type === "MemberExpression" && nameOf(parent.property) === "platform";
  return isImmediate && !isPlatform && replacedGlobal.test(nameOf(node));
}
