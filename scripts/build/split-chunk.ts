// Divides a chunk into the parts that are compiled together. Parts of one file never use each other in a cycle.
import type { AnyNode } from "acorn";
import { declaredBy, mentionsIn, nameOf, type ChunkFile, type Mention } from "./read-chunk.ts";

/** Some statements of one source file, in their order. */
export interface ChunkPart {
  readonly file: string;
  readonly statements: readonly AnyNode[];
  readonly mentions: readonly Mention[];
}

/** The names that other chunks take. */
export interface ChunkExports {
  readonly all: ReadonlySet<string>;
  /** The names that those chunks export again, and so read at their import. */
  readonly atImport: ReadonlySet<string>;
}

interface Statement {
  readonly node: AnyNode;
  readonly names: readonly string[];
  readonly mentions: readonly Mention[];
}

type Group = readonly Statement[];

/** To compile a part of its own takes as long as to skim this many characters. */
const partCharsMin = 400;

export function splitChunk(files: readonly ChunkFile[], exports: ChunkExports): readonly ChunkPart[] {
  const read = files.map(({ name, statements }) => ({
    name,
    statements: statements.map((node): Statement => ({ node, names: declaredBy(node), mentions: mentionsIn(node) })),
  }));
  const declared = new Set(read.flatMap(({ statements }) => statements.flatMap(({ names }) => names)));
  const shared = new Set(exports.all);
  for (const { statements } of read) {
    const own = new Set(statements.flatMap(({ names }) => names));
    for (const name of namesIn(statements)) if (!own.has(name)) shared.add(name);
  }
  return read.flatMap(({ name, statements }) => {
    const acts = statements.some(({ names }) => names.length === 0);
    const groups = acts ? [statements] : joinHelpers(cyclesOf(statements, exports.atImport), { declared, shared });
    return groups.map((group) => ({
      file: name,
      statements: group.map(({ node }) => node).toSorted((one, other) => one.start - other.start),
      mentions: group.flatMap(({ mentions }) => mentions),
    }));
  });
}

function namesIn(
  statements: readonly Statement[],
  counts: (mention: Mention) => boolean = () => true,
): ReadonlySet<string> {
  return new Set(statements.flatMap(({ mentions }) => mentions.filter(counts).map(({ node }) => nameOf(node))));
}

/** Groups the statements that need each other. A variable that changes needs all its users. Users come before what they use. */
function cyclesOf(statements: readonly Statement[], atImport: ReadonlySet<string>): readonly Group[] {
  const assigned = namesIn(statements, ({ isAssigned }) => isAssigned);
  const used = new Map(statements.map((one) => [one, namesIn([one])]));
  const uses = (one: Statement, name: string): boolean => used.get(one)?.has(name) === true;
  const isExported = ({ names }: Statement): boolean => names.some((name) => atImport.has(name));
  const needs = (one: Statement, other: Statement): boolean =>
    other.names.some((name) => uses(one, name)) ||
    one.names.some((name) => assigned.has(name) && uses(other, name)) ||
    (isExported(one) && isExported(other));
  const reached = statements.map((first) => {
    const found = new Set([first]);
    for (const one of found) for (const other of statements) if (needs(one, other)) found.add(other);
    return { first, found };
  });
  // Statements that reach the same ones are in one cycle.
  const cycles = new Map<string, Group>();
  for (const { first, found } of reached.toSorted((one, other) => other.found.size - one.found.size)) {
    const key = statements.map((one) => found.has(one)).join();
    cycles.set(key, [...(cycles.get(key) ?? []), first]);
  }
  return [...cycles.values()];
}

interface ChunkNames {
  readonly declared: ReadonlySet<string>;
  /** The names that another file uses. */
  readonly shared: ReadonlySet<string>;
}

/** Adds a group to its only user if that needs it at once, or if it is small and runs nothing else. */
function joinHelpers(groups: readonly Group[], { declared, shared }: ChunkNames): readonly Group[] {
  const joined: Statement[][] = [];
  const neededAtOnce = (group: Group): ReadonlySet<string> => namesIn(group, ({ isImmediate }) => isImmediate);
  for (const group of groups) {
    const names = group.flatMap((one) => one.names);
    const isIn = (used: ReadonlySet<string>): boolean => names.some((name) => used.has(name));
    const [user, second] = joined.filter((other) => isIn(namesIn(other)));
    const isCheap =
      group.reduce((sum, { node }) => sum + node.end - node.start, 0) < partCharsMin &&
      [...neededAtOnce(group)].every((name) => names.includes(name) || !declared.has(name));
    const isPrivate = user !== undefined && second === undefined && !isIn(shared);
    if (isPrivate && (isCheap || isIn(neededAtOnce(user)))) user.push(...group);
    else joined.push([...group]);
  }
  return joined;
}
