// Finds public declarations whose doc comments are missing or incomplete. `npm run api` fails for each of them.
import ts from "typescript";

/** Interfaces whose members all need parameters, errors and an example, by package. */
const coreInterfaces: Readonly<Record<string, readonly string[]>> = {
  coord: ["Session"],
  dataset: ["Column", "DataFrame", "Rdd"],
  runtime: ["Executor"],
  topics: ["Topic"],
};

/** Asynchronous members of the core interfaces that have no errors to document. */
const withoutErrors: ReadonlySet<string> = new Set(["close", "unpersist"]);

/** A declaration, and the documentation that it lacks. */
export interface DocumentationFault {
  readonly name: string;
  readonly declaration: ts.Declaration;
  readonly lacks: string;
}

/** Returns the faults of an export and of its members. Members with `@internal` have none. */
export function documentationFaults(checker: ts.TypeChecker, symbol: ts.Symbol): DocumentationFault[] {
  const [declaration] = symbol.declarations ?? [];
  if (declaration === undefined) return [];
  if (isInternal(symbol)) return [{ name: symbol.name, declaration, lacks: "its place in the entry /internal" }];
  const folder = /\/packages\/([^/]+)\/src\//.exec(declaration.getSourceFile().fileName)?.[1] ?? "";
  const isCore = coreInterfaces[folder]?.includes(symbol.name) === true;
  const faultsOf = (one: ts.Symbol, name: string): DocumentationFault[] => {
    const [first = declaration] = one.declarations ?? [];
    const lacking = one.getDocumentationComment(checker).length === 0 ? ["a description"] : [];
    if (isCore && one !== symbol) lacking.push(...lackingTags(one));
    return lacking.map((lacks) => ({ name, declaration: first, lacks }));
  };
  return [
    ...lackingFunctionTags(symbol, declaration).map((lacks) => ({ name: symbol.name, declaration, lacks })),
    ...faultsOf(symbol, symbol.name),
    ...publicMembers(checker, symbol, declaration).flatMap((one) => faultsOf(one, `${symbol.name}.${one.name}`)),
  ];
}

function isInternal(symbol: ts.Symbol): boolean {
  return symbol.getJsDocTags().some(({ name }) => name === "internal");
}

/** The variants of a union are not members: the comment of the union describes them. */
function publicMembers(checker: ts.TypeChecker, symbol: ts.Symbol, declaration: ts.Declaration): ts.Symbol[] {
  const isValue = ts.isVariableDeclaration(declaration);
  const type = isValue ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol);
  if (type.isUnion()) return [];
  const statics = ts.isClassDeclaration(declaration) ? checker.getTypeOfSymbol(symbol).getProperties() : [];
  return [...type.getProperties(), ...statics].filter((member) => {
    const [first] = member.declarations ?? [];
    if (first === undefined || first.getSourceFile().fileName.includes("/node_modules/")) return false;
    // Private members, and brands such as `[valueType]`, which exist only for the compiler.
    const isHidden = member.name.startsWith("#") || member.name.startsWith("__@");
    return !isHidden && !isInternal(member);
  });
}

function lackingTags(member: ts.Symbol): string[] {
  const tags = (member.declarations ?? []).flatMap((one) => ts.getJSDocTags(one));
  const has = (name: string): boolean => tags.some(({ tagName }) => tagName.text === name);
  const described = new Set(tags.filter(ts.isJSDocParameterTag).map(({ name }) => name.getText()));
  const methods = (member.declarations ?? []).filter(ts.isMethodSignature);
  const parameters = new Set(methods.flatMap((one) => one.parameters.map(({ name }) => name.getText())));
  const isAsync = methods.some(({ type }) => /^(Promise|AsyncIterable)/.test(type?.getText() ?? ""));
  return [
    ...[...parameters].filter((name) => name !== "this" && !described.has(name)).map((name) => `@param ${name}`),
    ...(isAsync && !has("throws") && !withoutErrors.has(member.name) ? ["@throws"] : []),
    ...(has("example") ? [] : ["@example"]),
  ];
}

/** A column function names its counterpart in Spark. `@function` makes the reference show a constant as a function. */
function lackingFunctionTags(symbol: ts.Symbol, declaration: ts.Declaration): string[] {
  const isValue = (symbol.flags & ts.SymbolFlags.Value) !== 0;
  if (!isValue || !declaration.getSourceFile().fileName.includes("/frame/functions/")) return [];
  const required = ts.isVariableDeclaration(declaration) ? ["spark", "function"] : ["spark"];
  return required.filter((tag) => !symbol.getJsDocTags().some(({ name }) => name === tag)).map((tag) => `@${tag}`);
}
