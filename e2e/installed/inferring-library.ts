import ts from "typescript";

/** Brands are left out, because the compiler can write a symbol as a key only if the module imports that symbol. */
const helpers = `declare function members<T>(value: T): { [K in keyof T as Exclude<K, symbol>]: T[K] };
declare function wrap<A extends readonly any[], R>(call: (...args: A) => R): (...args: A) => R;`;

/**
 * Generates a library from an API report, with one module for each entry, by specifier. The modules export every signature and member
 * without an annotation. To emit their declarations, a compiler must name all types in them.
 */
export function inferringLibrary(report: string): ReadonlyMap<string, string> {
  const sections = [...report.matchAll(/^## (\S+)\n\n```ts\n([^]*?)^```/gm)];
  return new Map(
    sections.map(([, specifier = "", body = ""]) => {
      const statements = [...body.matchAll(/^(\w+) (\w+).*/gm)].map(([line, kind, name = ""]) =>
        kind === "function" || kind === "const" ? exportOfValue(name, line) : exportOfType(name, line),
      );
      return [specifier, [`import * as entry from "${specifier}";`, helpers, ...statements].join("\n")];
    }),
  );
}

/** A function is wrapped, because its own type would be written as `typeof entry.name`. */
function exportOfValue(name: string, line: string): string {
  const value = `entry.${name}`;
  return `export const value_${name} = ${line.startsWith("function") ? `wrap(${value})` : `[${value}, members(${value})] as const`};`;
}

/** `any` satisfies every constraint. */
function exportOfType(name: string, line: string): string {
  const [declaration] = ts.createSourceFile("line.ts", line, ts.ScriptTarget.Latest).statements;
  const { typeParameters } = declaration as ts.InterfaceDeclaration;
  const args = typeParameters === undefined ? "" : `<${typeParameters.map(() => "any").join(", ")}>`;
  return `export const type_${name} = (value: entry.${name}${args}) => members(value);`;
}
