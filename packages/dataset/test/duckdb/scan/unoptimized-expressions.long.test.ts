import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";

const { directory } = await openWithFolder();

const program = `const { createContext } = await import(${JSON.stringify(import.meta.resolve("../../../src/index.ts"))});
const tutti = createContext();
for (const name of process.argv.slice(1)) console.log(await tutti.read[name.split(".")[1]](name).count());
await tutti.close();`;

// V8 stops optimizing regular expressions in a process that has compiled many. A loop then needs stack for each character.
test("lines of 5 MB are read if regular expressions are not optimized", async () => {
  const long = "a".repeat(5e6);
  const files = {
    "lines.json": `{"s":"${long}"}\n{"s":"b"}\n`,
    "array.json": `[{"s":"${long}"},{"s":"b"}]`,
    "plain.csv": `i,s\n1,${long}\n2,b\n`,
    "quoted.csv": `i,s\n1,"${long}"\n2,b\n`,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(path.join(directory, name), text);
  const flags = ["--no-regexp-optimization", "--conditions=@tutti/source", "--input-type=module"];
  const args = [...flags, "-e", program, ...Object.keys(files)];
  expect((await promisify(execFile)(process.execPath, args, { cwd: directory })).stdout).toBe("2\n".repeat(4));
});
