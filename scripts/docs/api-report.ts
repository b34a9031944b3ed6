// Writes a report of each package's exports, and fails if they differ from the stored report in api/. `--write` updates
// the stored reports. Commit them together with the change. Also fails for exports, members and
// error codes without documentation.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import ts from "typescript";
import { publishedPackages, root, type PublishedPackage } from "../release/published-packages.mjs";
import { documentationFaults } from "./documentation-faults.ts";
import { errorCodesOf } from "./error-codes.ts";

const folder = path.join(root, "api");
const writes = process.argv.includes("--write");
const undocumented = new Set<string>();
const format = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;

const { config } = ts.readConfigFile(path.join(root, "tsconfig.json"), (file) => ts.sys.readFile(file)) as {
  config: object;
};
const { options } = ts.parseJsonConfigFileContent({ ...config, files: [], include: [] }, ts.sys, root);

function reportOf(published: PublishedPackage): string {
  const entries = published.entries
    .filter(({ isInternal }) => !isInternal)
    .map(({ specifier, source }) => ({ specifier, file: path.join(root, published.folder, source) }));
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { ...options, noEmit: true },
  );
  const checker = program.getTypeChecker();
  const sections = entries.map(({ specifier, file }) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is no module`);
    const lines = checker
      .getExportsOfModule(module)
      .filter((symbol) => !isHidden(symbol))
      .toSorted((left, right) => (left.name < right.name ? -1 : 1))
      .map((symbol) => describe(checker, symbol));
    return `## ${specifier}\n\n\`\`\`ts\n${lines.join("\n")}\n\`\`\`\n`;
  });
  return `# What ${published.manifest.name} offers\n\nWritten by \`npm run generate\`.\n\n${sections.join("\n")}`;
}

/** True if the entry marks the export as internal, so that the published declarations lack it. */
function isHidden({ declarations: [declaration] = [] }: ts.Symbol): boolean {
  const statement = ts.findAncestor(declaration, ts.isExportDeclaration);
  return statement?.getFullText().includes("/** @internal */") === true;
}

/** Describes a symbol and its members, one per line. */
function describe(checker: ts.TypeChecker, exported: ts.Symbol): string {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const [declaration] = symbol.declarations ?? [];
  for (const { name, declaration: at, lacks } of documentationFaults(checker, symbol)) {
    const source = at.getSourceFile();
    const line = source.getLineAndCharacterOfPosition(at.getStart()).line + 1;
    undocumented.add(`${path.relative(root, source.fileName)}:${line}: ${name} lacks ${lacks}`);
  }
  if (declaration === undefined) return exported.name;
  if (ts.isInterfaceDeclaration(declaration) || ts.isClassDeclaration(declaration)) {
    const kind = ts.isClassDeclaration(declaration) ? "class" : "interface";
    return `${kind} ${exported.name}${parametersOf(declaration)} {\n${membersOf(checker, checker.getDeclaredTypeOfSymbol(symbol), declaration)}}`;
  }
  if (ts.isTypeAliasDeclaration(declaration)) {
    return `type ${exported.name}${parametersOf(declaration)} = ${oneLine(declaration.type.getText())}`;
  }
  const type = checker.getTypeOfSymbolAtLocation(symbol, declaration);
  const kind = ts.isFunctionDeclaration(declaration) ? "function" : "const";
  return `${kind} ${exported.name}: ${checker.typeToString(type, declaration, format)}`;
}

function membersOf(checker: ts.TypeChecker, type: ts.Type, at: ts.Node): string {
  return checker
    .getPropertiesOfType(type)
    .filter(({ name, declarations = [] }) => !name.startsWith("#") && declarations.some(isOurs))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1))
    .map((member) => {
      const mark = member.flags & ts.SymbolFlags.Optional ? "?" : "";
      const text = checker.typeToString(typeOfMember(checker, member, at), at, format);
      const isReadonly = member.declarations?.some(
        (one) => ts.getCombinedModifierFlags(one) & ts.ModifierFlags.Readonly,
      );
      return `  ${isReadonly === true ? "readonly " : ""}${member.name.replace(/^__@(\w+)@\d+$/, "[Symbol.$1]")}${mark}: ${text};\n`;
    })
    .join("");
}

/** A base that gets the same type parameters keeps its members as they are written. Instantiation would expand their aliases. */
function typeOfMember(checker: ts.TypeChecker, member: ts.Symbol, at: ts.Node): ts.Type {
  const [declaration] = member.declarations ?? [];
  const base = declaration?.parent;
  if (
    declaration !== undefined &&
    base !== undefined &&
    ts.isInterfaceDeclaration(base) &&
    ts.isInterfaceDeclaration(at)
  ) {
    const written = `${base.name.text}<${base.typeParameters?.map(({ name }) => name.text).join(", ")}>`;
    const own = checker.getSymbolAtLocation(ts.getNameOfDeclaration(declaration) ?? declaration);
    if (own !== undefined && at.heritageClauses?.[0]?.types.some((one) => one.getText() === written) === true)
      return checker.getTypeOfSymbolAtLocation(own, at);
  }
  return checker.getTypeOfSymbolAtLocation(member, at);
}

function parametersOf({
  typeParameters = [],
}: {
  readonly typeParameters?: readonly ts.TypeParameterDeclaration[];
}): string {
  const texts = [...typeParameters].map((one) => oneLine(one.getText()));
  return texts.length === 0 ? "" : `<${texts.join(", ")}>`;
}

/** False for members of classes of JavaScript or Node.js. */
function isOurs(declaration: ts.Declaration): boolean {
  return !declaration.getSourceFile().fileName.includes("/node_modules/");
}

function oneLine(text: string): string {
  return text
    .replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, "")
    .replaceAll(/\s+/g, " ")
    .trim();
}

let changedCount = 0;
mkdirSync(folder, { recursive: true });
for (const published of publishedPackages()) {
  const { name } = published;
  const file = path.join(folder, `${name}.md`);
  const report = reportOf(published);
  for (const { code, cause, remedy } of errorCodesOf(name)) {
    if (cause === "" || remedy === "")
      undocumented.add(`@tutti/${name}: the error code ${code} lacks a cause or a remedy`);
  }
  const present = existsSync(file) ? readFileSync(file, "utf8") : "";
  if (writes) writeFileSync(file, report);
  if (writes || report === present) continue;
  changedCount += 1;
  const known = new Set(present.split("\n"));
  const wanted = new Set(report.split("\n"));
  console.log(`what @tutti/${name} offers has changed:`);
  for (const line of present.split("\n")) if (!wanted.has(line)) console.log(`- ${line}`);
  for (const line of report.split("\n")) if (!known.has(line)) console.log(`+ ${line}`);
}
if (changedCount > 0) console.log("If the change is intended, run npm run generate, and describe it in a changeset.");
else console.log("each package offers what is written in api/");
for (const fault of undocumented) console.log(fault);
process.exitCode = changedCount + undocumented.size === 0 ? 0 : 1;
