import { readFileSync } from "node:fs";

/** An export of a package, or a member of an exported interface or class. */
export interface ApiMember {
  /** The interface or class. "": the package exports it. */
  readonly owner: string;
  readonly name: string;
  /** Such as `openTopics` or `Topic.read`. */
  readonly fullName: string;
  readonly type: string;
  readonly isConstant: boolean;
}

/** Reads `api/<packageName>.md`. */
export function apiMembers(packageName: string): ApiMember[] {
  const report = readFileSync(new URL(`../../../api/${packageName}.md`, import.meta.url), "utf8");
  const members: ApiMember[] = [];
  let block = "";
  for (const line of report.split("\n")) {
    block = /^(?:interface|class) (\w+)/.exec(line)?.[1] ?? block;
    const [, indent, name, type = ""] = /^(?:function |const |(  )(?:readonly )?)(\w+)\??: (.*)/.exec(line) ?? [];
    if (name === undefined) continue;
    const owner = indent === undefined ? "" : block;
    members.push({
      owner,
      name,
      fullName: owner ? `${owner}.${name}` : name,
      type,
      isConstant: line.startsWith("const "),
    });
  }
  return members;
}

/** Returns the text of the error that `action` throws or rejects with. */
export async function errorOf(action: () => unknown): Promise<string> {
  try {
    await action();
    return "no error";
  } catch (error) {
    return String(error);
  }
}
