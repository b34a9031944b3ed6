import { globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import path from "node:path";
import type { Tally } from "@tutti/testkit";
import { compile, compileAsNewProject } from "../../e2e/installed/compile.ts";
import { createProject, projectIn, type Project } from "../../e2e/installed/project.ts";
import { runProgram, warningsShownBy } from "../../e2e/installed/run-program.ts";
import { doctestPackages } from "../../e2e/installed/tarballs.ts";
import { root, sourceCondition } from "../release/published-packages.mjs";
import { isFirstExample, type DocumentProgram } from "./document-programs.ts";

export interface ProgramCheck {
  /** The project whose packages the programs import. */
  readonly project: Project;
  readonly tally: Tally;
  /** Export conditions for the compiler and for Node.js. Default: none. */
  readonly conditions?: readonly string[];
  /** Declaration files that the compiler cannot find by imports. Default: none. */
  readonly declarations?: readonly string[];
  /** Default: this Node.js. */
  readonly node?: string;
  /** True for the programs of a release, which later warnings and rules do not concern. Default: false. */
  readonly isReleased?: boolean;
}

/** Returns a project with the installed tarballs, or one that resolves the packages to their sources. */
export function programProject(usesSources: boolean): Pick<ProgramCheck, "project" | "conditions" | "declarations"> {
  if (!usesSources) return { project: createProject(doctestPackages()) };
  const project = projectIn(path.join(root, "examples/doctest/.gen"));
  rmSync(project.folder, { recursive: true, force: true });
  const declarations = globSync("packages/*/src/**/*.d.ts", { cwd: root }).map((file) => path.join(root, file));
  return { project, conditions: [sourceCondition], declarations };
}

/** Compiles programs, runs each in an empty folder, and compares what it prints. A first example runs twice in its folder. */
export async function checkPrograms(programs: readonly DocumentProgram[], check: ProgramCheck): Promise<void> {
  const { project, tally, conditions = [], declarations = [] } = check;
  project.write("show-value.ts", readFileSync(path.join(import.meta.dirname, "show-value.ts"), "utf8"));
  for (const program of programs) project.write(fileOf(program), program.code);
  checkCompilation("the programs compile", programs, tally, (files) =>
    compile(project, [...files, ...declarations], { customConditions: conditions }),
  );
  const guides = programs.filter(({ title }) => /^(?:README\.md|docs\/(?:guide|how-to|reference)\/)/.test(title));
  if (guides.length > 0)
    checkCompilation("the guide compiles under the configuration of tsc --init", guides, tally, (files) =>
      compileAsNewProject(project, [...files, ...declarations], conditions),
    );
  const runnable = programs.filter(({ isRun }) => isRun);
  const queue = runnable.entries();
  const work = async (): Promise<void> => {
    for (const [index, program] of queue) {
      if (index > 0 && index % 50 === 0) console.log(`${index} of ${runnable.length} programs`);
      await tally.check(program.title, () => checkProgram(program, check));
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
}

/** Counts each error of the compiler against its program. `name` gets all other errors. */
function checkCompilation(
  name: string,
  programs: readonly DocumentProgram[],
  tally: Tally,
  compileFiles: (files: readonly string[]) => void,
): void {
  let output = "";
  try {
    compileFiles(programs.map(fileOf));
  } catch (thrown) {
    output = String(thrown);
  }
  const errors = new Set(output.match(/^.*\berror TS\d+:.*(?:\n .*)*/gm));
  const hasOnlyErrors = output === "" || errors.size > 0;
  for (const program of programs) {
    const own = [...errors].filter((error) => error.startsWith(`${fileOf(program)}(`));
    for (const error of own) errors.delete(error);
    if (own.length > 0 || !program.isRun) tally.record(program.title, own.join("\n") || undefined);
  }
  tally.record(name, hasOnlyErrors && errors.size === 0 ? undefined : output);
}

function fileOf({ title }: DocumentProgram): string {
  return `${title.replaceAll(/\W+/g, "_")}.ts`;
}

async function checkProgram(
  program: DocumentProgram,
  { project, conditions = [], node, isReleased = false }: ProgramCheck,
): Promise<void> {
  const args = [...conditions.map((one) => `--conditions=${one}`), path.join(project.folder, fileOf(program))];
  const cwd = mkdtempSync(path.join(tmpdir(), "tutti-doctest-"));
  const env = { ...process.env, NODE_COMPILE_CACHE: path.join(project.folder, "node_modules/.cache/compiled") };
  try {
    const shownWarnings = isReleased ? undefined : warningsShownBy(program.code);
    for (const run of !isReleased && isFirstExample(program) ? ["the first run", "the second run"] : ["the run"]) {
      const lines = (await runProgram(args, { cwd, env, node, shownWarnings })).split("\n");
      const wrong = program.expected.flatMap(({ source, printed }, index) =>
        lines[index] === printed ? [] : [`${source.trim()}\n  expected ${printed}\n  got      ${lines[index]}`],
      );
      if (wrong.length > 0) throw new Error(`in ${run}:\n${wrong.join("\n")}`);
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
