import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { guideSidebars } from "../../docs/.vitepress/guide-sidebar.ts";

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

const pagesOf = (folder: string): string[] =>
  globSync("*.md", { cwd: path.join(root, "docs", folder), exclude: ["index.md"] }).map(
    (page) => `docs/${folder}/${page}`,
  );

test.each(["guide", "how-to", "reference", "internals"])("the sidebar of %s has the pages of its folder", (folder) => {
  const listed = (guideSidebars[`/${folder}/`] ?? [])
    .slice(0, -1)
    .flatMap(({ items }) => items.filter(({ link }) => !link.endsWith("/")).map(({ link }) => `docs${link}.md`));
  expect(listed.length).toBeGreaterThan(5);
  expect(listed.toSorted()).toEqual(pagesOf(folder).toSorted());
});

test("each page about an API or a task has code on its first screen", () => {
  const others = /\/(recipes|glossary|comparison|where-it-runs|guarantees|upgrading|from-mllib)\.md$/;
  const firstScreen = (file: string): string[] => readFileSync(path.join(root, file), "utf8").split("\n", 20);
  const pages = [...pagesOf("guide"), ...pagesOf("how-to")].filter((file) => !others.test(file));
  expect(pages.filter((file) => !firstScreen(file).some((line) => line.startsWith("```")))).toEqual([]);
});

test("links between documents lead to a file, and to a heading in it", () => {
  const documents = [
    "*.md",
    "docs/index.md",
    "docs/{guide,how-to,reference,internals}/**/*.md",
    "{packages,examples}/*/*.md",
  ];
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
  const outside = globSync("docs/{guide,how-to,reference,internals}/**/*.md", { cwd: root }).flatMap((document) =>
    [...withoutCode(document).matchAll(/\]\(([\w./-]+\.md)/g)]
      .filter(([, file = ""]) => !/^(docs|examples)\b/.test(path.join(path.dirname(document), file)))
      .map(([link]) => document + link),
  );
  expect(outside).toEqual([]);
});
