import { deepStrictEqual, ok } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { MysqlTrial } from "./mysql-trial.ts";

const root = path.resolve(import.meta.dirname, "../../../..");

export async function checkGuide({ url, password, check }: MysqlTrial): Promise<void> {
  const guide = readFileSync(path.join(root, "docs/how-to/mysql.md"), "utf8");
  const cwd = mkdtempSync(path.join(tmpdir(), "tutti-guide-"));
  symlinkSync(path.join(root, "examples/doctest/node_modules"), path.join(cwd, "node_modules"));
  await check("the programs of the guide print what it says", () => {
    const programs = [...guide.matchAll(/^```ts no-run\n(.*?)^```/gms)];
    ok(programs.length > 0);
    for (const [, program = ""] of programs) {
      writeFileSync(path.join(cwd, "main.mts"), program.replace(/mysql:\/\/[^"]*/, url));
      const options = { cwd, env: { ...process.env, MYSQL_PWD: password }, encoding: "utf8" } as const;
      const printed = execFileSync(process.execPath, ["--conditions=@tutti/source", "main.mts"], options);
      deepStrictEqual(printed.trim().split("\n"), program.match(/(?<=\/\/ => ).*/g));
    }
  });
  rmSync(cwd, { recursive: true });
}
