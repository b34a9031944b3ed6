import type { AnyNode, Class } from "acorn";

/** The names that a function, block, class or catch clause declares. */
export interface Scope {
  readonly parent: Scope | undefined;
  readonly names: Set<string>;
}

export function isDeclared(name: string, scope: Scope): boolean {
  for (let at: Scope | undefined = scope; at !== undefined; at = at.parent) if (at.names.has(name)) return true;
  return false;
}

function isNode(value: unknown): value is AnyNode {
  return typeof value === "object" && value !== null && "type" in value && typeof value.type === "string";
}

export function childrenOf(node: AnyNode): AnyNode[] {
  const children: AnyNode[] = [];
  for (const value of Object.values(node) as unknown[]) {
    if (Array.isArray(value)) for (const child of value.filter(isNode)) children.push(child);
    else if (isNode(value)) children.push(value);
  }
  return children;
}

export function privateNamesOf({ body }: Class): Set<string> {
  return new Set(
    body.body.flatMap((one) => ("key" in one && one.key.type === "PrivateIdentifier" ? one.key.name : [])),
  );
}

/** Returns the variables and properties that a pattern declares or assigns. */
export function targetsOf(pattern: AnyNode): readonly AnyNode[] {
  if (pattern.type === "Property") return targetsOf(pattern.value);
  if (pattern.type === "AssignmentPattern") return targetsOf(pattern.left);
  if (pattern.type === "VariableDeclarator") return targetsOf(pattern.id);
  return /Pattern$|^(?:RestElement|VariableDeclaration)$/.test(pattern.type)
    ? childrenOf(pattern).flatMap(targetsOf)
    : [pattern];
}

/** Returns the variables that a pattern declares or assigns. */
export function declaredBy(pattern: AnyNode): readonly string[] {
  return targetsOf(pattern).flatMap((target) => (target.type === "Identifier" ? target.name : []));
}

/** Returns the names that `var` declares anywhere in a function, but not in the functions inside it. */
export function hoistedIn(node: AnyNode): readonly string[] {
  return childrenOf(node).flatMap((child) => {
    if (child.type === "VariableDeclaration" && child.kind === "var") return declaredBy(child);
    return /Function|Class|Method|PropertyDefinition/.test(child.type) ? [] : hoistedIn(child);
  });
}

/** Returns a scope with the names that `let`, `const`, `using`, `class` and `function` declare directly in a block. */
export function blockScope(node: AnyNode, parent: Scope): Scope {
  const statements = node.type === "SwitchStatement" ? node.cases.flatMap((one) => one.consequent) : childrenOf(node);
  const names = statements.flatMap((one) => {
    if (one.type === "VariableDeclaration") return one.kind === "var" ? [] : declaredBy(one);
    return one.type === "FunctionDeclaration" || one.type === "ClassDeclaration" ? (one.id?.name ?? []) : [];
  });
  return { parent, names: new Set(names) };
}

/** Returns the name of a property or a variable. undefined: it is computed. */
export function keyOf(key: AnyNode, isComputed: boolean): string | undefined {
  if (key.type === "PrivateIdentifier") return `#${key.name}`;
  if (key.type === "Literal") return String(key.value);
  return key.type === "Identifier" && !isComputed ? key.name : undefined;
}

export type FunctionSyntax = Extract<AnyNode, { params: unknown }>;

/** Returns the function that a parsed text is, also as a method. undefined: it is a class. */
export function functionOf(root: AnyNode): FunctionSyntax | undefined {
  const fn = root.type === "Property" || root.type === "MethodDefinition" ? root.value : root;
  return "params" in fn ? fn : undefined;
}

/** Returns the expressions that the body of a function returns. */
export function resultsOf(body: AnyNode): readonly AnyNode[] {
  const returned = (node: AnyNode): readonly AnyNode[] =>
    node.type === "ReturnStatement" ? childrenOf(node) : "params" in node ? [] : childrenOf(node).flatMap(returned);
  return body.type === "BlockStatement" ? returned(body) : [body];
}
