// Writes the Markdown of one export and its members.
import {
  DeclarationReflection,
  Reflection,
  ReflectionKind,
  type Comment,
  type CommentDisplayPart,
  type SignatureReflection,
} from "typedoc";
import { aliasText, createScope, nameOf, signatureText, typeText } from "./type-text.ts";

/** Returns the address of an export or a member. undefined: it has no page. */
export type LinkOf = (target: Reflection) => string | undefined;

/** A base with more members than this is linked, not repeated. */
const repeatedMembersMax = 12;

/** True if the comment has the code with which the examples of the members start. */
function hasSetup(reflection: Reflection | undefined): boolean {
  return reflection?.comment?.summary.some(({ text }) => text.startsWith("```ts setup")) === true;
}

/** Returns the interface whose section shows the members of this one, such as `Rdd` for `Actions`. */
export function ownerOf(base: DeclarationReflection): DeclarationReflection {
  const owner = base.extendedBy?.map(({ reflection }) => reflection).find(hasSetup);
  return owner instanceof DeclarationReflection && !hasSetup(base) ? owner : base;
}

/** Returns the members that the section of an export shows. */
export function membersOf(declaration: DeclarationReflection): DeclarationReflection[] {
  if (ownerOf(declaration) !== declaration) return [];
  const { children, type } = declaration;
  const parts = type?.type === "intersection" ? type.types : [type];
  const all =
    children ?? parts.flatMap((part) => (part?.type === "reflection" ? (part.declaration.children ?? []) : []));
  const linked = new Set(linkedBases(declaration).flatMap((base) => base.children?.map(({ name }) => name) ?? []));
  // Brands such as `[valueType]` exist only for the compiler, and the static `name` of a class only for the build.
  const isHidden = ({ name, flags }: Reflection): boolean =>
    name.startsWith("[") || (flags.isStatic && name === "name");
  return all.filter((one) => !isHidden(one) && !(one.flags.isInherited && linked.has(one.name)));
}

function linkedBases(declaration: DeclarationReflection): DeclarationReflection[] {
  if (hasSetup(declaration)) return [];
  return (declaration.extendedTypes ?? [])
    .map((base) => (base.type === "reference" ? base.reflection : undefined))
    .filter((base) => base instanceof DeclarationReflection)
    .filter((base) => (base.children?.length ?? 0) > repeatedMembersMax);
}

export function commentOf({ comment, signatures, getSignature, type }: DeclarationReflection): Comment | undefined {
  // A method that is inherited through `Omit` is a property with the type of a function.
  const [signature] = signatures ?? (type?.type === "reflection" ? type.declaration.signatures : undefined) ?? [];
  return comment ?? signature?.comment ?? getSignature?.comment;
}

/** Returns the name of a column function in Spark. undefined: it is no column function. */
export function sparkNameOf(declaration: DeclarationReflection): string | undefined {
  return tagText(commentOf(declaration), "@spark");
}

function tagText(comment: Comment | undefined, tag: `@${string}`): string | undefined {
  return comment?.getTag(tag)?.content[0]?.text.trim();
}

/** Converts a comment to Markdown that Vue does not interpret. */
export function partsText(parts: readonly CommentDisplayPart[], linkOf: LinkOf): string {
  const texts = parts.map((part) => {
    if (part.kind === "code") return part.text.replace(/^```ts [\w-]+/, "```ts");
    if (part.kind !== "inline-tag") return part.text.replaceAll("<", "&lt;").replaceAll("{", "&#123;");
    const address = part.target instanceof Reflection ? linkOf(part.target) : undefined;
    return address === undefined ? `\`${part.text}\`` : `[\`${part.text}\`](${address})`;
  });
  return texts.join("").trim();
}

export function byName(left: Reflection, right: Reflection): number {
  return left.name.localeCompare(right.name, "en");
}

function codeBlock(code: string): string {
  return `\`\`\`ts\n${code}\n\`\`\``;
}

function linksText(targets: Iterable<Reflection>, linkOf: LinkOf): string {
  const links = [...targets].flatMap((one) => (linkOf(one) === undefined ? [] : `[\`${one.name}\`](${linkOf(one)})`));
  return links.join(", ");
}

function tagBlocks(comment: Comment | undefined, linkOf: LinkOf): string[] {
  const texts = (tag: `@${string}`): string[] =>
    (comment?.getTags(tag) ?? []).map(({ content }) => partsText(content, linkOf));
  const errors = texts("@throws");
  return [
    ...texts("@deprecated").map((text) => `**Deprecated.** ${text}`),
    ...texts("@returns").map((text) => `**Returns** ${text}`),
    ...(errors.length === 0 ? [] : [`**Errors:** ${errors.join(" ")}`]),
    ...texts("@example").map((text) => text.replace(/^(.+) \/\/ (\w+ = .*) (=> .*)$/m, "// $2\n$1 // $3")),
  ];
}

/** Returns the blocks of a declaration: its code, its comment, and links to the types in the code. */
function sectionBlocks(
  { code, comment, parameters = [] }: { code: string | undefined; comment: Comment | undefined; parameters?: string[] },
  used: ReadonlySet<Reflection>,
  linkOf: LinkOf,
): string[] {
  const spark = tagText(comment, "@spark");
  const summary = partsText(comment?.summary ?? [], linkOf);
  const types = linksText(used, linkOf);
  return [
    code === undefined ? "" : codeBlock(code),
    spark === undefined ? summary : `${summary}${summary.endsWith("```") ? "\n\n" : " "}Spark: \`${spark}\`.`,
    parameters.join("\n"),
    ...tagBlocks(comment, linkOf),
    types === "" ? "" : `Types: ${types}`,
  ];
}

function signatureBlocks(signature: SignatureReflection, declaration: DeclarationReflection, linkOf: LinkOf): string[] {
  const used = new Set<Reflection>();
  const isFirst = signature === declaration.signatures?.[0];
  const comment = signature.comment ?? (isFirst ? declaration.comment : undefined);
  const names = tagText(comment, "@params")?.split(", ") ?? [];
  const name = declaration.kindOf(ReflectionKind.Constructor) ? `new ${declaration.parent?.name}` : declaration.name;
  const code = signatureText(signature, { name: declaration.flags.isStatic ? `static ${name}` : name, names, used });
  const parameters = (signature.parameters ?? [])
    .filter((one) => one.comment !== undefined)
    .map((one) => `- \`${nameOf(one)}\`: ${partsText(one.comment?.summary ?? [], linkOf)}`);
  for (const one of used) {
    const isObvious = one === declaration.parent || (one.name === "Column" && sparkNameOf(declaration) !== undefined);
    if (isObvious) used.delete(one);
  }
  return sectionBlocks({ code, comment, parameters }, used, linkOf);
}

function propertyCode(property: DeclarationReflection, used: Set<Reflection>): string {
  const type = typeText(property.type ?? property.getSignature?.type, createScope(used));
  return `${property.name}${property.flags.isOptional ? "?" : ""}: ${type}`;
}

/** True if a member is a section with a heading. Other members are items of a list. */
export function hasHeading(member: DeclarationReflection): boolean {
  const comment = commentOf(member);
  const isLong = comment?.summary.some(({ text }) => text.startsWith("```")) === true;
  return member.signatures !== undefined || isLong || comment?.getTag("@example") !== undefined;
}

function propertyItem(property: DeclarationReflection, linkOf: LinkOf): string {
  const used = new Set<Reflection>();
  const code = propertyCode(property, used);
  const comment = commentOf(property);
  const types = linksText(used, linkOf);
  const text = [partsText(comment?.summary ?? [], linkOf), ...tagBlocks(comment, linkOf)].join(" ");
  const see = types === "" ? "" : `${text.includes("\n- ") ? "\n\n" : " "}See ${types}.`;
  return `- \`${code}\`\\\n${text}${see}`.replaceAll("\n", "\n  ");
}

function memberBlocks(member: DeclarationReflection, owner: string, linkOf: LinkOf): string[] {
  const used = new Set<Reflection>();
  const blocks =
    member.signatures?.flatMap((one) => signatureBlocks(one, member, linkOf)) ??
    sectionBlocks({ code: propertyCode(member, used), comment: commentOf(member) }, used, linkOf);
  return [`### ${member.name} {#${owner}-${member.name}}`, ...blocks];
}

function headCode(declaration: DeclarationReflection, used: Set<Reflection>): string | undefined {
  const { name, type, typeParameters = [] } = declaration;
  const scope = createScope(used);
  const generic = typeParameters.length === 0 ? name : `${name}<${typeParameters.map((one) => one.name).join(", ")}>`;
  if (declaration.kindOf(ReflectionKind.Variable))
    return membersOf(declaration).length > 0 ? undefined : `const ${name}: ${typeText(type, scope)}`;
  if (declaration.kindOf(ReflectionKind.TypeAlias)) {
    // The items of the comment name every error code.
    const right = type === undefined || name.endsWith("Code") ? undefined : aliasText(type, scope);
    return right === undefined ? `type ${generic}` : `type ${generic} =${right}`;
  }
  const bases = (declaration.extendedTypes ?? [])
    .filter((base) => base.type === "reference" && (base.reflection ?? /^(Async|Error$)/.exec(base.name)) !== null)
    .map((base) => typeText(base, scope));
  const kind = declaration.kindOf(ReflectionKind.Class) ? "class" : "interface";
  if (kind === "interface" && generic === name && bases.length === 0) return undefined;
  return `${kind} ${generic}${bases.length === 0 ? "" : ` extends ${bases.join(", ")}`}`;
}

/** Returns the section of an export. */
export function declarationText(declaration: DeclarationReflection, linkOf: LinkOf): string {
  const { name, signatures = [], comment } = declaration;
  const used = new Set<Reflection>();
  const members = membersOf(declaration);
  const headed = members.filter(hasHeading);
  const sections = headed.length > repeatedMembersMax ? headed.toSorted(byName) : headed;
  const owner = ownerOf(declaration);
  const index = owner === declaration ? sections : (declaration.children ?? []).toSorted(byName);
  const isFunction = declaration.kindOf(ReflectionKind.Function);
  const blocks = [
    `## ${name} {#${name}}`,
    ...(isFunction ? [] : sectionBlocks({ code: headCode(declaration, used), comment }, used, linkOf)),
    ...signatures.flatMap((one) => signatureBlocks(one, declaration, linkOf)),
    ...linkedBases(declaration).map((base) => `It also has the members of ${linksText([base], linkOf)}.`),
    owner !== declaration || index.length > repeatedMembersMax ? `**Members:** ${linksText(index, linkOf)}` : "",
    members
      .filter((member) => !hasHeading(member))
      .map((member) => propertyItem(member, linkOf))
      .join("\n"),
    ...sections.flatMap((member) => memberBlocks(member, name, linkOf)),
  ];
  return blocks.filter((block) => block !== "").join("\n\n");
}
