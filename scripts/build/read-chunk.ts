import { parse, type AnyNode, type ImportDeclaration, type Program } from "acorn";

/** A place where code names a variable, or has something that only an ES module can evaluate. */
export interface Mention {
  /** An identifier, an `import()`, or a member of `import.meta`. */
  readonly node: AnyNode;
  readonly parent: AnyNode;
  /** True if it is evaluated when its file runs, and not by a later call. */
  readonly isImmediate: boolean;
  /** True if the code assigns the variable itself. */
  readonly isAssigned: boolean;
  readonly isInClass: boolean;
}

/** The part of a chunk that comes from one source file. */
export interface ChunkFile {
  readonly name: string;
  /** Without imports and exports. */
  readonly statements: AnyNode[];
}

/** A chunk as esbuild writes it. No inner variable has the name of a top-level one, so a name alone tells what it means. */
export interface Chunk {
  readonly files: readonly ChunkFile[];
  readonly imports: readonly ImportDeclaration[];
  /** The local name of each export. */
  readonly exports: ReadonlyMap<string, string>;
  readonly program: Program;
}

export function parseModule(text: string): Program {
  return parse(text, { ecmaVersion: "latest", sourceType: "module", allowHashBang: true });
}

/** Divides a chunk at the comments in which esbuild names its source files. */
export function readChunk(text: string): Chunk {
  const program = parseModule(text);
  const files: ChunkFile[] = [];
  const imports: ImportDeclaration[] = [];
  const exports = new Map<string, string>();
  let previousEnd = 0;
  let nextName: string | undefined = "the helpers of esbuild";
  for (const node of program.body) {
    const comments = [...text.slice(previousEnd, node.start).matchAll(/^\/\/ (\S+)$/gm)];
    nextName = comments.at(-1)?.[1] ?? nextName;
    previousEnd = node.end;
    if (node.type === "ImportDeclaration") imports.push(node);
    else if (node.type === "ExportNamedDeclaration") {
      for (const { exported, local } of node.specifiers) exports.set(nameOf(exported), nameOf(local));
    } else {
      if (nextName !== undefined) files.push({ name: nextName, statements: [] });
      nextName = undefined;
      files.at(-1)?.statements.push(node);
    }
  }
  return { files, imports, exports, program };
}

/** Returns the name of an identifier. Empty: the node is none. */
export function nameOf(node: AnyNode): string {
  return node.type === "Identifier" ? node.name : "";
}

export function isCalled({ node, parent }: Mention): boolean {
  return (
    (parent.type === "CallExpression" && parent.callee === node) ||
    (parent.type === "TaggedTemplateExpression" && parent.tag === node)
  );
}

/** Returns the names that a top-level statement declares. */
export function declaredBy(statement: AnyNode): readonly string[] {
  if (statement.type === "FunctionDeclaration" || statement.type === "ClassDeclaration")
    return statement.id === null ? [] : [statement.id.name];
  if (statement.type !== "VariableDeclaration") return [];
  return statement.declarations.flatMap(({ id }) => mentionsIn(id).map(({ node }) => nameOf(node)));
}

export function mentionsIn(root: AnyNode): readonly Mention[] {
  const found: Mention[] = [];
  const visit = (mention: Mention): void => {
    const { node } = mention;
    const isMeta = node.type === "MemberExpression" && isImportMeta(node.object);
    if (node.type === "Identifier" || node.type === "ImportExpression" || isMeta) found.push(mention);
    if (isImportMeta(node)) throw new Error("import.meta must be followed by a member, such as url");
    if (isMeta || node.type === "MetaProperty") return;
    const defers = node.type.includes("Function") || (node.type === "PropertyDefinition" && !node.static);
    const isImmediate = mention.isImmediate && !defers;
    const isInClass = mention.isInClass || node.type.startsWith("Class");
    for (const child of childrenOf(node))
      visit({ node: child, parent: node, isImmediate, isInClass, isAssigned: assigns(mention, child) });
  };
  visit({ node: root, parent: root, isImmediate: true, isInClass: false, isAssigned: false });
  return found;
}

/** True if a child of a node is the target of an assignment, or a part of a pattern that is. */
function assigns({ node, isAssigned }: Mention, child: AnyNode): boolean {
  if (node.type === "Property") return isAssigned && node.value === child;
  if (/^(?:Assignment|ForIn|ForOf)/.test(node.type)) return "left" in node && node.left === child;
  return node.type === "UpdateExpression" || (isAssigned && /Pattern$|^RestElement$/.test(node.type));
}

function isImportMeta(node: AnyNode): boolean {
  return node.type === "MetaProperty" && node.meta.name === "import";
}

/** Leaves out labels and the names of properties. */
function childrenOf(node: AnyNode): readonly AnyNode[] {
  const isComputed = "computed" in node && node.computed;
  return Object.entries(node)
    .filter(([key]) => key !== "label" && (isComputed || (key !== "key" && key !== "property")))
    .flatMap(([, value]: [string, unknown]) => value)
    .filter((child): child is AnyNode => typeof (child as Partial<AnyNode> | null)?.type === "string");
}
