// The navigation of the manual, from the index of each folder. Each `##` heading there is a group in its sidebar.
import { readFileSync } from "node:fs";

interface GuideLink {
  readonly text: string;
  readonly link: string;
}

interface GuideGroup {
  readonly text: string;
  readonly items: GuideLink[];
}

/** A folder of the manual. Its link leads to its first page. */
interface GuidePart extends GuideLink {
  readonly folder: string;
  readonly groups: GuideGroup[];
}

function linkOf(folder: string, file: string): string {
  return new URL(file, `file:///${folder}/`).pathname.replace(/(index|README)?\.md$/, "");
}

function headingOf(section: string): string {
  return section.slice(0, section.indexOf("\n")).replaceAll("`", "").trim();
}

function groupOf(folder: string, section: string): GuideGroup {
  const links = [...section.matchAll(/\[(.+?)\]\((.+?)\)/g)];
  const items = links.map(([, text = "", file = ""]) => ({ text, link: linkOf(folder, file) }));
  return { text: headingOf(section), items };
}

function partOf(folder: string): GuidePart {
  const index = readFileSync(new URL(`../${folder}/index.md`, import.meta.url), "utf8");
  const [head = "", ...sections] = index.split(/^## /m);
  const groups = sections.map((section) => groupOf(folder, section));
  return { folder, text: headingOf(head.slice("# ".length)), link: groups[0]?.items[0]?.link ?? `/${folder}/`, groups };
}

/** The parts for users. */
export const guideParts: GuidePart[] = ["guide", "how-to", "reference"].map(partOf);

export const guideGroups: GuideGroup[] = guideParts.flatMap(({ groups }) => groups);

/** Returns the groups of a part, followed by links to the other parts. */
function sidebarOf(part: GuidePart): GuideGroup[] {
  const others = guideParts.filter((other) => other !== part);
  return [...part.groups, { text: "More", items: others.map(({ text, link }) => ({ text, link })) }];
}

/** The sidebars by the start of a page's path. */
export const guideSidebars: Record<string, GuideGroup[]> = Object.fromEntries(
  [...guideParts, partOf("internals")].map((part) => [`/${part.folder}/`, sidebarOf(part)]),
);
