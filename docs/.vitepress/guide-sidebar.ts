// The navigation of the guides, from the headings and lists of their index.
import { readFileSync } from "node:fs";

interface GuideGroup {
  readonly text: string;
  /** A collapsed group opens by itself on its own pages. */
  readonly collapsed: boolean;
  readonly items: { readonly text: string; readonly link: string }[];
}

function linkOf(file: string): string {
  return new URL(file, "file:///guide/").pathname.replace(/(index|README)?\.md$/, "");
}

export const guideSidebar: GuideGroup[] = readFileSync(new URL("../guide/index.md", import.meta.url), "utf8")
  .split(/^## /m)
  .slice(1)
  .map((section, index) => ({
    text: section.slice(0, section.indexOf("\n")).replaceAll("`", "").trim(),
    // The first group and the numbered paths are open.
    collapsed: index > 0 && !section.includes("\n1. "),
    items: [...section.matchAll(/\[(.+?)\]\((.+?)\)/g)].map(([, text = "", file = ""]) => ({
      text,
      link: linkOf(file),
    })),
  }));

export const packageGuides: GuideGroup[] = guideSidebar.filter(({ text }) => text.includes("@tutti/"));

export const comingFrom: GuideGroup["items"] = guideSidebar.find(({ text }) => text === "Coming from")?.items ?? [];
