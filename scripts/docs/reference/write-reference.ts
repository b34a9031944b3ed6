// Writes the API reference to docs/api. TypeDoc reads the sources and checks the links of their comments.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Application } from "typedoc";
import { referencePages } from "./reference-pages.ts";
import { unreadableSignatures } from "./unreadable-signatures.ts";

const docs = path.resolve(import.meta.dirname, "../../../docs");
const folder = path.join(docs, "api");

const application = await Application.bootstrap({ options: path.join(docs, "typedoc.json") });
const project = await application.convert();
if (project !== undefined) application.validate(project);
if (project === undefined || application.logger.hasErrors() || application.logger.hasWarnings())
  throw new Error("TypeDoc has reported faults");

rmSync(folder, { recursive: true, force: true });
for (const [name, text] of referencePages(project)) {
  const file = path.join(folder, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  for (const fault of unreadableSignatures(text)) {
    console.error(`api/${name}: ${fault}; add a readable form to reference/type-text.ts`);
    process.exitCode = 1;
  }
}
