// Reads the error codes of the packages from their types. The comment of such a type has one item for each code:
// "- `code`: The cause. Remedy: The remedy." `npm run api` fails for a code without one, and the site has a page of all.
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";

const packages = path.resolve(import.meta.dirname, "../../packages");

/** A code of a package's error class. `cause` and `remedy` are empty if the comment lacks them. */
export interface ErrorCode {
  readonly code: string;
  readonly cause: string;
  readonly remedy: string;
}

/** Returns the codes of a package, in alphabetical order. Empty if the package has no error class of its own. */
export function errorCodesOf(name: string): ErrorCode[] {
  const file = ["src", "src/base"]
    .map((folder) => path.join(packages, name, folder, `${name}-error.ts`))
    .find(existsSync);
  return file === undefined ? [] : errorCodesIn(readFileSync(file, "utf8"));
}

/** Returns the strings of all union types whose names end in `Code`. */
export function errorCodesIn(text: string): ErrorCode[] {
  const source = ts.createSourceFile("errors.ts", text, ts.ScriptTarget.ESNext, true);
  const codes = source.statements.filter(ts.isTypeAliasDeclaration).flatMap((alias) => {
    if (!alias.name.text.endsWith("Code") || !ts.isUnionTypeNode(alias.type)) return [];
    const items = text
      .slice(alias.getFullStart(), alias.getStart())
      .split(/^ \* - /m)
      .map((item) => item.replaceAll(/\n \*\/?\s*/g, " ").trim());
    return alias.type.types.filter(ts.isLiteralTypeNode).map((literal) => {
      const code = literal.getText().slice(1, -1);
      const start = `\`${code}\`: `;
      const item = items.find((one) => one.startsWith(start))?.slice(start.length) ?? "";
      const [cause = "", remedy = ""] = item.split(" Remedy: ");
      return { code, cause, remedy };
    });
  });
  return codes.toSorted((left, right) => left.code.localeCompare(right.code, "en"));
}
