import { Script } from "node:vm";
import type { AnyNode, ImportDeclaration } from "acorn";
import MagicString, { type SourceMap, type SourceMapOptions } from "magic-string";
import { declaredBy, isCalled, nameOf, readChunk, type Chunk, type Mention } from "./read-chunk.ts";
import { redirect } from "./redirect.ts";
import { splitChunk, type ChunkPart } from "./split-chunk.ts";

export interface LateChunkOptions {
  /** The name of the module with the factories. */
  readonly name: string;
  /** The name of the copy of `late-loader.cjs`. */
  readonly loader: string;
  /** The exports that other chunks export again. */
  readonly reexported: readonly string[];
  /** A package that the chunk must not import. Its importers hand it over. */
  readonly addon?: string | undefined;
  /** Modules of Node.js that stay imports, although they are slow. */
  readonly imported?: RegExp | undefined;
}

/** Globals that tests replace, and that a declaration must therefore read when the package is imported. */
const replacedGlobal =
  /^(?:Date|process|performance|console|fetch|queueMicrotask|(?:set|clear)(?:Timeout|Interval|Immediate))$/;

/** Modules of Node.js that take milliseconds to import. The others stay imports, above all `timers`, which tests replace. */
const slowBuiltin = /^node:(?:child_process|crypto|dns|fs|module|net|querystring|stream|util|v8|zlib)\b/;

/** The width of each number in the table of places, which `late-loader.cjs` reads. */
const placeDigits = 8;

/** Surrounds each factory until its place is known. */
const fence = "\0";

/** A part of the chunk, and what the rewriting learns of it. */
interface Factory extends ChunkPart {
  readonly index: number;
  /** Its names that others use, in the order in which it returns them. */
  readonly exported: string[];
  /** The factories whose names it uses. */
  readonly used: Set<Factory>;
  /** The declarations of its references. */
  readonly bindings: Set<string>;
}

/**
 * Moves each part of a chunk into a factory, which runs at the first use of one of its names. A name from another part becomes
 * `name.v`, whose getter does that. The factories get a module of their own, and the chunk exports only `use`, `late` and `giveAddon`.
 */
export class LateChunk {
  readonly #text: MagicString;
  readonly #chunk: Chunk;
  readonly #options: LateChunkOptions;
  readonly #factories: readonly Factory[];
  readonly #declaring = new Map<string, Factory>();
  /** The expression for each imported name. */
  readonly #imported = new Map<string, string>();
  /** Expressions that stay in the chunk. */
  readonly #outer: string[] = [];
  /** The names that are imported from each slow module of Node.js. */
  readonly #builtins: Record<string, readonly string[]> = {};
  /** The imports and the checks that stay in the chunk. */
  readonly #opening: string[] = [];
  readonly #usersOfAddon = new Set<Factory>();
  /** The names that may be read without being called. */
  readonly #passed: Set<string>;

  constructor(source: string, options: LateChunkOptions) {
    this.#text = new MagicString(source);
    this.#chunk = readChunk(source);
    this.#options = options;
    const { files, imports, exports, program } = this.#chunk;
    const checks: readonly AnyNode[] = program.body.filter((one) => this.#isCheck(one));
    this.#passed = new Set(options.reexported.map((name) => exports.get(name) ?? name));
    this.#factories = splitChunk(
      files.map((file) => ({ ...file, statements: file.statements.filter((one) => !checks.includes(one)) })),
      { all: new Set(exports.values()), atImport: this.#passed },
    ).map((part, index) => ({ ...part, index, exported: [], used: new Set(), bindings: new Set() }));
    for (const factory of this.#factories)
      for (const name of factory.statements.flatMap(declaredBy)) this.#declaring.set(name, factory);
    for (const one of imports) this.#addImport(one);
    this.#opening.push(...checks.map((one) => this.#textOf(one)));
    for (const name of exports.keys()) this.placeOf(name);
    this.#rewrite();
  }

  /** Returns the arguments of `use` for an export of the original chunk. */
  placeOf(exported: string): string {
    return this.#share(this.#chunk.exports.get(exported) ?? exported);
  }

  /** True if the addon can be reached from some of these exports. */
  needsAddon(exported: readonly string[]): boolean {
    const reached = new Set(exported.map((name) => this.#factoryOf(this.#chunk.exports.get(name) ?? name)));
    for (const { used } of reached) for (const one of used) reached.add(one);
    return [...reached].some((one) => this.#usersOfAddon.has(one));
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
      if (index % 2 === 1) places.push(...[line, start, end].map((one) => String(one).padStart(placeDigits)));
      line += part.split("\n").length - 1;
      start = end;
    }
    const factories = `${parts.join("")}// ${name}${places.join("")}\n`;
    // If an inner variable had the name of a top-level one, its declaration would now be a syntax error.
    void new Script(factories, { filename: name });
    const chunk = [
      ...this.#opening,
      `import { openFiles as $openFiles } from "./${loader}";`,
      "let $addon;",
      "export const giveAddon = (addon) => void ($addon = addon);",
      "const { use, late, builtin: $builtin } = $openFiles({",
      `  name: "${name}",`,
      `  nameStart: ${start + "// ".length},`,
      `  builtins: ${JSON.stringify(this.#builtins)},`,
      `  outer: [\n${this.#outer.map((one) => `    () => ${one},\n`).join("")}  ],`,
      "});",
      "export { use, late };",
      ...this.#factories
        .filter(({ mentions }) => mentions.some(readsReplacedGlobal))
        .map(({ index, file }) => `use(${index}); // ${file}`),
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
    for (const factory of this.#factories) for (const one of factory.mentions) this.#redirect(factory, one);
    const kept = new Set(this.#factories.flatMap(({ statements }) => statements));
    let previousEnd = 0;
    for (const { start, end } of this.#chunk.program.body.filter((one) => kept.has(one))) {
      this.#text.remove(previousEnd, start);
      previousEnd = end;
    }
    this.#text.remove(previousEnd, this.#text.original.length);
    for (const factory of this.#factories) this.#wrap(factory);
    this.#text.prepend("exports.factories = [\n").append("];\n");
  }

  /** True for the check of the version of Node.js, which must fail when the package is imported. */
  #isCheck(statement: AnyNode): boolean {
    return statement.type === "IfStatement" && this.#textOf(statement).includes(" requires Node.js ");
  }

  /** Lets a mention of something outside a factory go through a reference. */
  #redirect(factory: Factory, mention: Mention): void {
    const { node } = mention;
    const name = nameOf(node);
    const declaring = this.#declaring.get(name);
    const imported = this.#imported.get(name);
    if (node.type !== "Identifier") factory.bindings.add(this.#moveOut(node));
    else if (imported !== undefined) {
      if (imported === "$addon") this.#usersOfAddon.add(factory);
      factory.bindings.add(`${name} = $$[${this.#outerIndex(imported)}]`);
      redirect(this.#text, mention);
    } else if (declaring !== undefined && declaring !== factory) {
      if (!isCalled(mention)) this.#passed.add(name);
      factory.used.add(declaring);
      factory.bindings.add(`${name} = $(${this.#share(name)})`);
      redirect(this.#text, mention);
    }
  }

  /** Lets a factory return a name. Returns the arguments of `use` for it. */
  #share(name: string): string {
    const { index, exported } = this.#factoryOf(name);
    if (!exported.includes(name)) exported.push(name);
    return exported[0] === name ? `${index}` : `${index}, ${exported.indexOf(name)}`;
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
    return `$outer${index} = $$[${index}]`;
  }

  #wrap(factory: Factory): void {
    const { file, statements, mentions, exported, bindings } = factory;
    const changed = mentions.find((one) => !one.isImmediate && one.isAssigned && exported.includes(nameOf(one.node)));
    if (changed !== undefined)
      throw new Error(`${file}: other files would not see that ${nameOf(changed.node)} is assigned; export a function`);
    if (exported.length === 0 && statements.some((one) => declaredBy(one).length === 0))
      throw new Error(`${file} would never run, because no name of it is used; export a function, and call it`);
    const declarations = bindings.size === 0 ? "" : ` const ${[...bindings].join(", ")};`;
    for (const statement of statements) {
      const { start, end } = statement;
      // V8 compiles a function in parentheses at once, and does not skim it first.
      if (this.#isCalledAtOnce(factory, statement))
        this.#text.prependRight(start, `var ${exported.join()} = (`).appendLeft(end, ");");
      this.#text.prependRight(start, "\n");
      if (statement === statements[0])
        this.#text.prependRight(start, `// ${file}\n${fence}function ($, $$) { "use strict";${declarations}`);
      if (statement === statements.at(-1))
        this.#text.appendLeft(end, `\n${this.#keep(mentions)}return [${exported.join(", ")}]; }${fence},\n`);
      this.#text.move(start, end, this.#text.original.length);
    }
  }

  /** True for a function whose factory runs only when other factories call it. */
  #isCalledAtOnce({ exported: [name, second], mentions }: Factory, statement: AnyNode): boolean {
    if (statement.type !== "FunctionDeclaration" || statement.id?.name !== name || second !== undefined) return false;
    const isInside = ({ node }: Mention): boolean => node.start >= statement.start && node.end <= statement.end;
    return !this.#passed.has(name ?? "") && mentions.every((one) => nameOf(one.node) !== name || isInside(one));
  }

  /** Keeps the variables that define classes in scope. V8 drops those that no function uses, but a class needs them on another thread. */
  #keep(mentions: readonly Mention[]): string {
    const names = mentions
      .filter(({ isImmediate, isInClass }) => isImmediate && isInClass)
      .map(({ node }) => nameOf(node))
      .filter((name) => this.#declaring.has(name) || this.#imported.has(name));
    return names.length === 0 ? "" : `void (() => [${[...new Set(names)].join(", ")}]); `;
  }

  #outerIndex(expression: string): number {
    const index = this.#outer.indexOf(expression);
    return index === -1 ? this.#outer.push(expression) - 1 : index;
  }

  #factoryOf(name: string): Factory {
    const factory = this.#declaring.get(name);
    if (factory === undefined) throw new Error(`${this.#options.name} does not declare ${name}`);
    return factory;
  }

  #textOf({ start, end }: Pick<AnyNode, "start" | "end">): string {
    return this.#text.original.slice(start, end);
  }
}

function readsReplacedGlobal({ node, parent, isImmediate }: Mention): boolean {
  const isPlatform = parent.type === "MemberExpression" && nameOf(parent.property) === "platform";
  return isImmediate && !isPlatform && replacedGlobal.test(nameOf(node));
}
