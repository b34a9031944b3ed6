// Runs a suite of suites.ts, and ends with `N passed, N failed`: run-suite.ts KIND NAME [flags of the suite]
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { allInstallations } from "./install-tools.ts";
import { scriptOf, suites, type Suite, type SuiteKind } from "./suites.ts";
import { countsOf, isSummaryLine } from "./summary-line.ts";

const root = path.resolve(import.meta.dirname, "../..");
const benchmarkRunner = "scripts/checks/bench.ts";
/** Servers that a crashed suite leaves behind can keep its output open. */
const drainMsMax = 2000;

const [kind, ...words] = process.argv.slice(2) as [SuiteKind, ...string[]];
const [name, ...flags] = words;
const offered = [...suites.filter((one) => one.kind === kind), ...(kind === "bench" ? findBenchmarks() : [])];
const isDefaultSim = kind === "sim" && (name === undefined || name.startsWith("-"));
const suite = offered.find((one) => one.name === (isDefaultSim ? "consensus" : name));

if (suite === undefined) {
  const width = Math.max(...offered.map((one) => one.name.length));
  const problem = name === undefined ? "NAME is missing" : `unknown name "${name}"`;
  console.error(`${problem}\nusage: npm run ${scriptOf[kind]} -- NAME [flags]\n`);
  for (const one of offered) console.error(`  ${one.name.padEnd(width)}  ${one.about}`);
  process.exitCode = 2;
} else if (isDefaultSim) {
  const child = start(suite, { args: words, stdout: "inherit" });
  await once(child, "exit");
  process.exitCode = child.exitCode ?? 1;
} else {
  await runAndCount(suite);
}

function findBenchmarks(): Suite[] {
  const files = globSync("packages/*/bench/*.bench.ts", { cwd: root }).toSorted();
  return [...Map.groupBy(files, (file) => path.basename(file, ".bench.ts"))].map(([title, found]) => ({
    kind: "bench",
    name: title,
    about: found.join(", "),
    program: benchmarkRunner,
  }));
}

function start(
  { program }: Suite,
  { args, stdout }: { readonly args: readonly string[]; readonly stdout: "inherit" | "pipe" },
): ChildProcess {
  const options = ["--conditions=@tutti/source", ...(program === benchmarkRunner ? ["--expose-gc"] : [])];
  const child = spawn(process.execPath, [...options, path.join(root, program), ...args], {
    stdio: ["inherit", stdout, "inherit"],
  });
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => child.kill(signal));
  return child;
}

async function runAndCount(chosen: Suite): Promise<void> {
  const child = start(chosen, { args: chosen.program === benchmarkRunner ? words : flags, stdout: "pipe" });
  // The summary is held back, so that it is printed once, last, and agrees with the exit status.
  let summary: string | undefined;
  if (child.stdout !== null) {
    createInterface({ input: child.stdout }).on("line", (line) => {
      if (isSummaryLine(line)) summary = line;
      else console.log(line);
    });
  }
  child.once("exit", () => setTimeout(() => child.stdout?.destroy(), drainMsMax).unref());
  await once(child, "close");
  const { passed, failed } = countsOf(summary, child.exitCode === 0);
  // Flags may leave out the checks that need a program, so a missing one does not prevent the start.
  if (failed > 0) for (const line of allInstallations(chosen.tools ?? [])) console.error(line);
  // Programs that read JSON expect it in the last line of the standard output.
  const output = flags.includes("--json") ? process.stderr : process.stdout;
  output.write(`${passed} passed, ${failed} failed\n`);
  process.exitCode = failed === 0 ? 0 : 1;
}
