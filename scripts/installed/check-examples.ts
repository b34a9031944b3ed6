// Runs each example that has an expected.txt and compares the output. `--write` updates the expected output.
import { spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { chooseNames, createTally } from "@tutti/testkit";

const folder = path.join(import.meta.dirname, "../../examples");
const timeoutMs = 120_000;
const writes = process.argv.includes("--write");
const names = process.argv.slice(2).filter((argument) => !argument.startsWith("--"));

interface Ran {
  readonly output: string;
  readonly status: number | null;
}

function run(example: string): Promise<Ran> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ["--conditions=@tutti/source", "src/main.ts"], {
      cwd: path.join(folder, example),
      stdio: ["ignore", "pipe", "inherit"],
      timeout: timeoutMs,
      killSignal: "SIGKILL",
    });
    let output = "";
    child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString("utf8")));
    child.once("close", (status) => resolve({ output, status }));
  });
}

const tally = createTally();
const expectedFileOf = (example: string): string => path.join(folder, example, "expected.txt");
const all = readdirSync(folder).toSorted();
const chosen =
  names.length > 0 ? chooseNames(all, names.join(",")) : all.filter((one) => existsSync(expectedFileOf(one)));
for (const example of chosen) {
  const expectedFile = expectedFileOf(example);
  const from = performance.now();
  const { output, status } = await run(example);
  const seconds = ((performance.now() - from) / 1000).toFixed(1);
  if (writes && status === 0) writeFileSync(expectedFile, output);
  const expected = existsSync(expectedFile) ? readFileSync(expectedFile, "utf8") : "";
  const problem = `status ${status}\n--- expected\n${expected}--- printed\n${output}`;
  tally.record(example, status === 0 && output === expected ? undefined : problem);
  console.log(`${example}: ${seconds} s`);
}
process.exitCode = tally.finish();
