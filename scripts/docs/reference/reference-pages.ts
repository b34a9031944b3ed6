// Arranges TypeDoc's model of the packages as pages: an overview, the error codes, and a landing page and topics for each package.
import path from "node:path";
import { ReflectionKind, type DeclarationReflection, type ProjectReflection, type Reflection } from "typedoc";
import { errorCodesOf } from "../error-codes.ts";
import {
  byName,
  commentOf,
  declarationText,
  hasHeading,
  membersOf,
  ownerOf,
  partsText,
  sparkNameOf,
  type LinkOf,
} from "./declaration-text.ts";
import { packageTopics, type PackageTopics, type Topic } from "./topics.ts";

interface TopicPage {
  readonly topic: Topic;
  readonly packageName: string;
  readonly exports: DeclarationReflection[];
}

const values = ReflectionKind.Function | ReflectionKind.Variable | ReflectionKind.Class;

const signatureNote = `Signatures are simplified: they leave out \`readonly\` and the type parameters that only compute results. \`…\` is a type that
the compiler derives from the arguments, such as the columns after a join. Your editor shows it.`;

const functionNote = `\`Arg<T>\` is a [\`Column\`](./column.md) of \`T\`, a value of \`T\`, or the name of a column. A string is a value if \`T\` includes strings. A NULL
argument gives NULL, unless the description says more. In the examples, \`c.x\` is a column with the listed values.`;

/** Returns the Markdown of all pages by their paths. Throws if an export has no page, or a page has no export. */
export function referencePages(project: ProjectReflection): Map<string, string> {
  const pages = packageTopics.flatMap((one) => topicPages(project, one));
  const linkOf = linksOf(pages);
  return new Map([
    ["index.md", overviewText()],
    ["errors.md", errorsText()],
    ...packageTopics.map((one): [string, string] => [`${one.name}/index.md`, landingText(one, pages, linkOf)]),
    ...pages.map((page): [string, string] => [`${page.packageName}/${page.topic.page}.md`, topicText(page, linkOf)]),
  ]);
}

function topicPages(project: ProjectReflection, { name, groups }: PackageTopics): TopicPage[] {
  const pages = groups.flatMap(({ topics }) =>
    topics.map((topic): TopicPage => ({ topic, packageName: name, exports: [] })),
  );
  for (const module of project.children?.find((one) => one.name === `@tutti/${name}`)?.children ?? []) {
    const entry = module.name === "index" ? "" : `/${module.name}`;
    const candidates = pages.filter(({ topic }) => (topic.entry ?? "") === entry);
    // A reference is a second export of a declaration.
    for (const exported of module.children?.filter((one) => !one.kindOf(ReflectionKind.Reference)) ?? []) {
      const file = path.parse(project.getSymbolIdFromReflection(exported)?.packagePath ?? "");
      const page =
        candidates.find(({ topic }) => file.dir.endsWith("frame/functions") && topic.files?.includes(file.name)) ??
        candidates.find(({ topic }) => topic.names?.test(exported.name)) ??
        candidates.find(({ topic }) => topic.names === undefined && topic.files === undefined);
      if (page === undefined) throw new Error(`${exported.name} of @tutti/${name}${entry} has no page in topics.ts`);
      page.exports.push(exported);
    }
  }
  for (const { topic, exports } of pages) {
    if (exports.length === 0) throw new Error(`the page ${name}/${topic.page} has no export`);
    const hasFunctions = exports.some((one) => one.kindOf(ReflectionKind.Function));
    exports.sort((left, right) => rankOf(left, hasFunctions) - rankOf(right, hasFunctions) || byName(left, right));
  }
  return pages;
}

/** Functions come first, then their options, the types with methods, and other data. */
function rankOf(declaration: DeclarationReflection, hasFunctions: boolean): number {
  if (declaration.kindOf(values)) return 0;
  if (declaration.name.endsWith("Options")) return hasFunctions ? 1 : 3;
  return membersOf(declaration).some(hasHeading) ? 2 : 3;
}

function linksOf(pages: readonly TopicPage[]): LinkOf {
  const addresses = new Map<Reflection, string>();
  for (const { packageName, topic, exports } of pages) {
    const page = `/api/${packageName}/${topic.page}`;
    for (const one of exports) {
      addresses.set(one, `${page}#${one.name}`);
      const owner = ownerOf(one);
      const shown = membersOf(owner);
      for (const member of one.children ?? shown) {
        const isSection = hasHeading(member) && shown.some(({ name }) => name === member.name);
        addresses.set(member, `${page}#${owner.name}${isSection ? `-${member.name}` : ""}`);
      }
    }
  }
  return (target) => addresses.get(target) ?? (target.isSignature() ? addresses.get(target.parent) : undefined);
}

/** Generated pages have no source that a reader could edit. */
function pageText(blocks: readonly string[]): string {
  const head = "---\neditLink: false\n---";
  return `${[head, ...blocks.filter((block) => block !== "")].join("\n\n")}\n`;
}

function topicText({ topic, packageName, exports }: TopicPage, linkOf: LinkOf): string {
  const specifier = `@tutti/${packageName}${topic.entry ?? ""}`;
  const sections = exports.map((one) => declarationText(one, linkOf));
  const isSimplified = sections.some((text) => text.includes("<…"));
  return pageText([
    `# ${topic.title} {#top}`,
    `Import from \`${specifier}\`.${isSimplified ? " `…` in a signature is [a computed type](../index.md#signatures)." : ""}`,
    ...(topic.calls === undefined ? [] : [callsText(topic.calls)]),
    ...(topic.files === undefined ? [] : [functionNote, functionTable(exports, linkOf)]),
    withErrorLinks(sections.join("\n\n"), packageName),
  ]);
}

function callsText(calls: readonly string[]): string {
  const links = calls.map((call) => `[\`session.${call}\`](./session.md#Session-${call})`);
  return `This page has the types of ${links.join(", ")}.`;
}

function firstSentence(declaration: DeclarationReflection, linkOf: LinkOf): string {
  const [sentence = ""] = partsText(commentOf(declaration)?.summary ?? [], linkOf).split(/(?<=\.)\s/);
  return sentence.replaceAll("\n", " ");
}

/** Links the codes in the "Errors" paragraphs to their causes and remedies. */
function withErrorLinks(text: string, packageName: string): string {
  const codes = new Set(errorCodesOf(packageName).map(({ code }) => code));
  return text.replaceAll(/^\*\*Errors:\*\*(?:.+\n?)+/gm, (paragraph) =>
    paragraph.replaceAll(/`([a-z-]+)`/g, (span, code: string) =>
      codes.has(code) ? `[${span}](../errors.md#${packageName}-${code})` : span,
    ),
  );
}

function functionTable(exports: readonly DeclarationReflection[], linkOf: LinkOf): string {
  const rows = exports
    .filter((one) => sparkNameOf(one) !== undefined)
    .map((one) => {
      const cell = firstSentence(one, linkOf).replaceAll("|", "\\|");
      return `| [\`${one.name}\`](#${one.name}) | ${cell} Spark: \`${sparkNameOf(one)}\`. |`;
    });
  return `| Function | Result |\n|---|---|\n${rows.join("\n")}`;
}

function landingText(
  { name, summary, guide, groups }: PackageTopics,
  pages: readonly TopicPage[],
  linkOf: LinkOf,
): string {
  const itemOf = (topic: Topic): string => {
    const exports = pages.find((page) => page.topic === topic)?.exports ?? [];
    const links = exports.slice(0, 8).map((one) => `[\`${one.name}\`](${linkOf(one)})`);
    const main = exports.find(({ name: exported }) => exported === topic.title);
    const more = exports.length > links.length ? ` and ${exports.length - links.length} more` : "";
    const entry = (topic.entry ?? "") === "" ? "" : ` in \`@tutti/${name}${topic.entry}\``;
    return `- [**${topic.title}**](./${topic.page}.md)${entry}\\\n  ${main === undefined ? `${links.join(", ")}${more}` : firstSentence(main, linkOf)}`;
  };
  const errors = errorCodesOf(name).length > 0 ? name : "dataset";
  return pageText([
    `# @tutti/${name}`,
    `${summary} [The guide](../../guide/${guide}.md) introduces the package, and [the error codes](../errors.md#${errors}) have causes and remedies.`,
    ...groups.flatMap(({ title, topics }) => [`## ${title}`, topics.map(itemOf).join("\n")]),
  ]);
}

function overviewText(): string {
  const rows = packageTopics.map(({ name, summary }) => `| [\`@tutti/${name}\`](./${name}/index.md) | ${summary} |`);
  return pageText([
    "# API reference",
    "The reference is generated from the doc comments that your editor shows. The tests compile and run their examples.",
    `| Package | Contents |\n|---|---|\n${rows.join("\n")}`,
    "[Error codes](./errors.md) lists the cause and the remedy of every error.",
    "## Signatures",
    signatureNote,
    "## Internals",
    "The entries `/internal` and members with `@internal` in their comment serve Tutti's other packages. They are not listed here, and may change in any release.",
  ]);
}

function errorsText(): string {
  const sections = packageTopics.flatMap(({ name }) => {
    const items = errorCodesOf(name).map(({ code, cause, remedy }) =>
      `### \`${code}\` {#${name}-${code}}\n\n${cause}\\\n**Remedy:** ${remedy}`.replaceAll(/\{@link (\w+)\}/g, "`$1`"),
    );
    const errorClass = `${name.charAt(0).toUpperCase()}${name.slice(1)}Error`;
    const introduction = `Codes of [\`${errorClass}\`](./${name}/errors.md):`;
    return items.length === 0 ? [] : [`## @tutti/${name} {#${name}}`, introduction, ...items];
  });
  return pageText([
    "# Error codes",
    "Each package throws one class of errors. Its `code` is stable, and its message starts with the code in brackets. `@tutti/connectors` throws the errors of `@tutti/dataset`. [The guide](../guide/errors.md) shows how to handle them.",
    ...sections,
  ]);
}
