import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { guideSidebar } from "../../docs/.vitepress/guide-sidebar.ts";

const root = path.resolve(import.meta.dirname, "../..");
const withoutCode = (file: string): string =>
  readFileSync(path.join(root, file), "utf8").replaceAll(/^```.*?^```/gms, "");

test("each guide is in the sidebar and in a list of guides", () => {
  const sidebar = JSON.stringify(guideSidebar);
  const guides = globSync("**/*.md", { cwd: path.join(root, "docs/guide"), exclude: ["**/index.md"] });
  const isListed = (guide: string): boolean =>
    withoutCode(path.join("docs/guide", path.dirname(guide), "index.md")).includes(`](${path.basename(guide)})`);
  const isInSidebar = (guide: string): boolean =>
    sidebar.includes(`"/guide/${guide.replaceAll(path.sep, "/").slice(0, -3)}"`);
  expect(guides.length).toBeGreaterThan(50);
  expect(guides.filter((guide) => !isListed(guide) || !isInSidebar(guide))).toEqual([]);
});

test("each guide outside the reference has code on its first screen", () => {
  const links = guideSidebar.flatMap(({ text, items }) => (text === "Reference" ? [] : items.map(({ link }) => link)));
  const firstScreen = (link: string): string[] => readFileSync(`${root}/docs${link}.md`, "utf8").split("\n", 20);
  expect(
    links.filter((link) => !link.endsWith("/") && !firstScreen(link).some((line) => line.startsWith("```"))),
  ).toEqual([]);
});

test("links between documents lead to a file, and to a heading in it", () => {
  // GitHub and VitePress differ in punctuation only.
  const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z0-9]/g, "");
  const documents = ["*.md", "docs/index.md", "docs/{guide,contributing}/**/*.md", "{packages,examples}/*/*.md"];
  const broken = globSync(documents, { cwd: root }).flatMap((document) =>
    [...withoutCode(document).matchAll(/\]\(([\w./-]+)?(?:#([\w-]+))?(?: "API: [\w/-]+")?\)/g)].flatMap(
      ([link, file, anchor]) => {
        const target = file === undefined ? document : path.join(path.dirname(document), file);
        // The API reference exists only after a build of the site.
        if (target.startsWith(path.join("docs", "api")) || !existsSync(path.join(root, target)))
          return [`${document}: ${link}`];
        if (anchor === undefined) return [];
        const headings = withoutCode(target).match(/^#+ .*/gm) ?? [];
        return headings.some((heading) => lettersOf(heading) === lettersOf(anchor)) ? [] : [`${document}: ${link}`];
      },
    ),
  );
  expect(broken).toEqual([]);
});

test("pages of the site link to no document that the site lacks", () => {
  const outside = globSync("docs/{guide,contributing,design}/*.md", { cwd: root }).flatMap((document) =>
    (withoutCode(document).match(/\]\(\.\.\/\.\.\/(?!examples\/)[\w./-]+\.md/g) ?? []).map((link) => document + link),
  );
  expect(outside).toEqual([]);
});
