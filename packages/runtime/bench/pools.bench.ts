import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import path from "node:path";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { createProject, type Project } from "../../../scripts/installed/project.ts";
import { tarballs } from "../../../scripts/installed/tarballs.ts";
import { works, type Work } from "./pools/work.ts";

/** `npm run bench -- pools`: calls on two threads of the built package, beside piscina and tinypool. Each run is a process of its own. */
export const benchmark: Benchmark = {
  name: "pools",
  open() {
    const own = tarballs().filter((file) => path.basename(file).includes("runtime"));
    const project = createProject([...own, "piscina@5.4.0", "tinypool@2.2.0"]);
    // Node.js takes longer to load its compiler of TypeScript than to start a thread.
    for (const name of ["main", "tasks", "work"]) {
      const source = readFileSync(new URL(`pools/${name}.ts`, import.meta.url), "utf8");
      project.write(`${name}.js`, stripTypeScriptTypes(source).replaceAll('.ts"', '.js"'));
    }
    return { cases: Object.entries(works).map(([name, work]) => caseOf(project, name, work)) };
  },
};

function caseOf(project: Project, name: string, { callCount, targetRatioMax }: Work): BenchmarkCase {
  let lastMs = 0;
  const runFastest = (...libraries: readonly string[]): string => {
    const runs = libraries.map((library) => {
      const output = project.run([process.execPath, "main.js", library, name], {
        env: { NODE_COMPILE_CACHE: undefined },
      });
      return JSON.parse(output) as { readonly ms: number; readonly answer: string };
    });
    lastMs = Math.min(...runs.map(({ ms }) => ms));
    assert.equal(runs[0]!.answer, runs.at(-1)!.answer);
    return runs[0]!.answer;
  };
  return {
    name,
    unit: "calls",
    unitCount: callCount,
    reference: "faster of piscina and tinypool",
    targetRatioMax,
    hasCpuRatio: false,
    runOurs: () => runFastest("tutti"),
    runReference: () => runFastest("piscina", "tinypool"),
    lastTimeMs: () => lastMs,
  };
}
