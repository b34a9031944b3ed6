import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { guideGroups, guideSidebars } from "../../docs/.vitepress/guide-sidebar.ts";

const root = path.resolve(import.meta.dirname, "../..");
const withoutCode = (file: string): string =>
  readFileSync(path.join(root, file), "utf8").replaceAll(/^```.*?^```/gms, "");

/** GitHub and VitePress derive anchors that differ in punctuation only. */
const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z0-9]/g, "");

/** True if the file exists and has the anchor as a heading. */
function isPlace(file: string, anchor: string | undefined): boolean {
  // The API reference exists only after a build of the site.
  if (file.startsWith(path.join("docs", "api")) || !existsSync(path.join(root, file))) return false;
  if (anchor === undefined) return true;
  const anchors = withoutCode(file).match(/^#+ .*/gm) ?? [];
  return anchors.some((one) => lettersOf(one) === lettersOf(anchor));
}

test("each guide is in its own sidebar and in a list of guides", () => {
  const guides = globSync("**/*.md", { cwd: path.join(root, "docs/guide"), exclude: ["**/index.md"] });
  const isListed = (guide: string): boolean =>
    withoutCode(path.join("docs/guide", path.dirname(guide), "index.md")).includes(`](${path.basename(guide)})`);
  const isInSidebar = (guide: string): boolean => {
    const page = `/guide/${guide.replaceAll(path.sep, "/")}`;
    return JSON.stringify(guideSidebars[page] ?? []).includes(`"${page.slice(0, -3)}"`);
  };
  expect(guides.length).toBeGreaterThan(50);
  expect(guides.filter((guide) => !isListed(guide) || !isInSidebar(guide))).toEqual([]);
});

test("each guide outside the details has code on its first screen", () => {
  const links = guideGroups
    .flatMap(({ text, items }) => (text === "Details" ? [] : items.map(({ link }) => link)))
    .filter((link) => link !== "/guide/glossary");
  const firstScreen = (link: string): string[] => readFileSync(`${root}/docs${link}.md`, "utf8").split("\n", 20);
  expect(
    links.filter((link) => !link.endsWith("/") && !firstScreen(link).some((line) => line.startsWith("```"))),
  ).toEqual([]);
});

test("links between documents lead to a file, and to a heading in it", () => {
  const documents = ["*.md", "docs/index.md", "docs/{guide,contributing}/**/*.md", "{packages,examples}/*/*.md"];
  const broken = globSync(documents, { cwd: root }).flatMap((document) =>
    [...withoutCode(document).matchAll(/\]\(([\w./-]+)?(?:#([\w-]+))?(?: "API: [\w/-]+")?\)/g)].flatMap(
      ([link, file, anchor]) => {
        const target = file === undefined ? document : path.join(path.dirname(document), file);
        return isPlace(target, anchor) ? [] : [`${document}: ${link}`];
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
