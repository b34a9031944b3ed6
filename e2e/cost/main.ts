// Compares the cost of programs on the working tree with that on the previous release. Both are installed as users install them.
//
//     npm run bench -- cost [--old RELEASE] [--new RELEASE] [--only PATTERN] [--rounds 3]
//
// A program fails if its result differs, or if a figure is above 1.25 times the old one in two series of rounds.
// e2e/installed/exceptions.ts can allow a higher ratio.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import path from "node:path";
import { parseArgs } from "node:util";
import { cachedDirectory } from "@tutti/testkit";
import { writeInputs } from "../../packages/dataset/bench/rdd-jobs/inputs.ts";
import { root } from "../../scripts/release/published-packages.mjs";
import { costExceptions } from "../installed/exceptions.ts";
import { createProject, type Project } from "../installed/project.ts";
import { releaseTree } from "../installed/release-tree.ts";
import { previousRelease, releases } from "../installed/releases.ts";
import { tarballs } from "../installed/tarballs.ts";
import type { Cost } from "./run-program.ts";

const ratioMax = 1.25;
/** An exception is stale below this ratio. It leaves room for noise. */
const exceptedRatioMin = 1.1;

/** Smaller differences are noise, whatever their ratio. */
const differencesMin = { cpuMs: 50, peakMb: 10, heapMb: 3 } as const;
type Figure = keyof typeof differencesMin;
const figures = Object.keys(differencesMin) as readonly Figure[];

const sources = [
  "e2e/cost/{run-program,in-context,*-programs}.ts",
  "packages/dataset/bench/{iterations,rdd-jobs}/jobs.ts",
];

const { values } = parseArgs({
  options: {
    old: { type: "string", default: previousRelease },
    new: { type: "string" },
    only: { type: "string", default: "" },
    rounds: { type: "string", default: "3" },
  },
});

function tarballsOf(release: string): readonly string[] {
  const contents = releases[release] ?? release;
  const fill = (destination: string): void => {
    console.log(`building ${release}`);
    releaseTree(release).run(["npm", "run", "pack", "--", "--destination", destination]);
  };
  return globSync(path.join(cachedDirectory(`packs-${release}`, { contents, fill }), "*.tgz"));
}

function install(packages: readonly string[]): Project {
  const project = createProject(packages);
  // The compiler of TypeScript would count as a cost of each program.
  for (const file of globSync(sources, { cwd: root })) {
    const code = stripTypeScriptTypes(readFileSync(path.join(root, file), "utf8"));
    project.write(file.replace(/\.ts$/, ".js"), code.replaceAll('.ts"', '.js"'));
  }
  return project;
}

const exceptions = values.old === previousRelease ? costExceptions : [];
const before = install(tarballsOf(values.old));
const after = install(values.new === undefined ? tarballs() : tarballsOf(values.new));
const inputs = createProject().folder;
writeInputs(inputs, { share: 0.2 });

function run(project: Project, ...args: readonly string[]): unknown {
  return JSON.parse(
    project.run([process.execPath, "--expose-gc", "--no-warnings", "e2e/cost/run-program.js", ...args]),
  );
}

/** Returns the costs on the old and the new packages. They take turns at running first. */
function measure(name: string): readonly [old: readonly Cost[], now: readonly Cost[]] {
  const costs = new Map<Project, Cost[]>([before, after].map((project) => [project, []]));
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const project of round % 2 === 0 ? [before, after] : [after, before])
      costs.get(project)?.push(run(project, name, inputs) as Cost);
  }
  return [costs.get(before) ?? [], costs.get(after) ?? []];
}

/** Prints a line for a program. Returns what is wrong with it. */
function compare(name: string): readonly string[] {
  const [old, now] = measure(name);
  const problems: string[] = new Set([...old, ...now].map(({ result }) => result)).size > 1 ? ["result"] : [];
  const cells = figures.map((figure) => {
    // Other work on the machine only adds to a figure.
    const leastOf = (costs: readonly Cost[]): number => Math.min(...costs.map((cost) => cost[figure]));
    const was = leastOf(old);
    const is = leastOf(now);
    const excepted = exceptions.find(({ program }) => program === name)?.ratiosMax[figure];
    if (is > (excepted ?? ratioMax) * was && is - was > differencesMin[figure]) problems.push(figure);
    if (excepted !== undefined && is < exceptedRatioMin * was) problems.push(`stale exception of ${figure}`);
    return `${(is / was).toFixed(2)} (${is.toFixed(0)})`.padStart(14);
  });
  console.log(name.padEnd(60), ...cells, problems.join(" "));
  return problems;
}

run(before, "write sales", inputs);
const allNames = run(after) as readonly string[];
for (const { program } of exceptions)
  assert.ok(allNames.includes(program), `the exception "${program}" names no program`);
const names = allNames.filter((name) => new RegExp(values.only).test(name));
console.log(
  `beside ${values.old}`.padEnd(60),
  ...["CPU (ms)", "peak (MB)", "heap (MB)"].map((one) => one.padStart(14)),
);
const failed = names.filter((name) => {
  const problems = compare(name);
  return problems.includes("result") || (problems.length > 0 && compare(name).some((one) => problems.includes(one)));
});
for (const name of failed) console.log(`failed: ${name}`);
console.log(`${names.length - failed.length} passed, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;
