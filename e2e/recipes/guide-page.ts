import { readFileSync } from "node:fs";
import path from "node:path";

const page = ["guide/in-your-project", "how-to/kafka-tests"]
  .map((name) => readFileSync(path.resolve(import.meta.dirname, `../../docs/${name}.md`), "utf8"))
  .join("\n");
const blocks = [...page.matchAll(/^```\w+\n([\s\S]*?)^```/gm)].map(([, text = ""]) => text);

/** Returns the file that the guide shows. Its first line is a comment with the name. */
export function shownFile(name: string): string {
  const file = blocks.find((text) => /^(?:\/\/|#) (.*)\n/.exec(text)?.[1] === name);
  if (file === undefined) throw new Error(`the guide does not show ${name}`);
  return file;
}

/** Returns the words of the command that the guide shows for a tool. */
export function shownCommand(tool: string): readonly string[] {
  const line = blocks
    .flatMap((text) => text.split("\n"))
    .find((one) => /^(?:npx|node|docker) /.test(one) && one.includes(tool));
  if (line === undefined) throw new Error(`the guide shows no command with ${tool}`);
  return line.split(" ");
}
