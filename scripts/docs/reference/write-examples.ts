// Writes a page to docs/examples for each example of the repository, with its README, its programs and what it prints, and a page that
// lists them. They must be files, because the search does not index the dynamic routes of VitePress.
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";

const folder: string = path.resolve(import.meta.dirname, "../../../examples");
const pages: string = path.resolve(import.meta.dirname, "../../../docs/examples");

function pageOf(example: string): string {
  const directory = path.join(folder, example);
  const readme = readFileSync(path.join(directory, "README.md"), "utf8");
  const parts = [onSite(readme)];
  const output = path.join(directory, "expected.txt");
  if (existsSync(output)) parts.push(`## expected.txt\n\n${fenced("text", readFileSync(output, "utf8"))}`);
  for (const file of globSync("src/*.{ts,sql}", { cwd: directory }).toSorted(mainFirst)) {
    parts.push(
      `## ${path.basename(file)}\n\n${fenced(path.extname(file).slice(1), readFileSync(path.join(directory, file), "utf8"))}`,
    );
  }
  for (const file of globSync(["Dockerfile", "*.{yaml,cfg}", "kubernetes/*.yaml"], { cwd: directory }).toSorted()) {
    const language = file.endsWith(".yaml") ? "yaml" : file === "Dockerfile" ? "dockerfile" : "ini";
    parts.push(`## ${file}\n\n${fenced(language, readFileSync(path.join(directory, file), "utf8"))}`);
  }
  return parts.join("\n");
}

function mainFirst(left: string, right: string): number {
  return Number(right.endsWith("main.ts")) - Number(left.endsWith("main.ts")) || (left < right ? -1 : 1);
}

function fenced(language: string, text: string): string {
  return `\`\`\`\`${language}\n${text.trimEnd()}\n\`\`\`\`\n`;
}

/** Makes links of the repository into links of the site. Files of the example are sections of its page. */
function onSite(markdown: string): string {
  return markdown
    .replaceAll("](../../docs/guide/images/", "](../guide/images/")
    .replaceAll(/\]\((?:\.\.\/)+docs\/([^)#]+)\.md/g, "](/$1")
    .replaceAll(/\]\(([\w-]+)\/README\.md\)/g, "](/examples/$1)")
    .replaceAll(/\]\((?:src\/)?([\w-]+)\.(ts|sql|txt)\)/g, "](#$1-$2)");
}

/** Generated pages have no source that a reader could edit. */
function writePage(name: string, markdown: string): void {
  writeFileSync(path.join(pages, `${name}.md`), `---\neditLink: false\n---\n\n${markdown}`);
}

rmSync(pages, { recursive: true, force: true });
mkdirSync(pages);
writePage("index", onSite(readFileSync(path.join(folder, "README.md"), "utf8")));
for (const readme of globSync("*/README.md", { cwd: folder, exclude: ["**/node_modules"] })) {
  const example = path.dirname(readme);
  writePage(example, pageOf(example));
}
