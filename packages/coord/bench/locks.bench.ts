import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { createProject, type Project } from "../../../e2e/installed/project.ts";
import { tarballs } from "../../../e2e/installed/tarballs.ts";

type Library = "tutti" | "proper-lockfile";

const reference = "proper-lockfile";
const processCount = 8;
const turns = 250;
/** Users have no compile cache by default. */
const env = { ...process.env, NODE_COMPILE_CACHE: undefined };

const commands: Readonly<Record<Library, string>> = {
  tutti: `import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
const session = await connect({ directory: process.argv[2] });
await createLock(session, "/command").hold(async () => undefined);
await session.close();`,
  "proper-lockfile": `import { lock } from "proper-lockfile";
await (await lock(process.argv[2] + "/count"))();`,
};

const manyLocks = `import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
const session = await connect({ directory: process.argv[2] });
for (let key = 0; key < 10_000; key += 1) await createLock(session, "/keys/" + key).hold(async () => undefined);
await session.close();`;

/** `npm run bench -- locks`: a shared directory beside proper-lockfile, on the installed packages. */
export const benchmark: Benchmark = {
  name: "locks",
  open() {
    const ours = tarballs().filter((file) => /tutti-(coord|consensus)-/.test(file));
    const project = createProject([...ours, "proper-lockfile@4.1.2"]);
    project.write("contender.mjs", readFileSync(path.join(import.meta.dirname, "locks/contender.mjs"), "utf8"));
    const children: ChildProcess[] = [];
    const start: Start = async (library, directory) => {
      const child = fork(path.join(project.folder, "contender.mjs"), [library, directory], { env, execArgv: [] });
      children.push(child);
      await once(child, "message");
      return child;
    };
    const cases = [
      commandCase(project),
      commandCase(project, "after 10,000 other locks", (directory) => {
        project.write("many.mjs", manyLocks);
        project.run([process.execPath, "many.mjs", directory], { env });
      }),
      commandCase(project, "beside a running process", (directory) => start("tutti", directory)),
      killCase(project, start),
      handoverCase(project, start),
    ];
    return { cases, close: async () => children.forEach((child) => child.kill()) };
  },
};

type Start = (library: Library, directory: string) => Promise<ChildProcess>;

function newDirectory(project: Project): string {
  const directory = mkdtempSync(path.join(project.folder, "locks-"));
  writeFileSync(path.join(directory, "count"), "");
  return directory;
}

/** Returns the longest wait of the contender. */
async function ask(
  child: ChildProcess,
  request: { readonly turns: number; readonly keeps?: boolean },
): Promise<number> {
  child.send(request);
  return ((await once(child, "message")) as [number])[0];
}

function both(
  run: (library: Library) => unknown,
): Pick<BenchmarkCase, "runOurs" | "runReference" | "reference" | "hasCpuRatio"> {
  return { reference, hasCpuRatio: false, runOurs: () => run("tutti"), runReference: () => run(reference) };
}

/** `prepare` creates the `circumstance` in the directory. */
function commandCase(project: Project, circumstance?: string, prepare?: (directory: string) => unknown): BenchmarkCase {
  const directory = newDirectory(project);
  let lastMs = 0;
  return {
    name: `CPU time of a command that takes one lock${circumstance === undefined ? "" : `, ${circumstance}`}`,
    unit: "commands",
    unitCount: 1,
    targetRatioMax: 1.8,
    prepare: () => prepare?.(directory),
    lastTimeMs: () => lastMs,
    ...both((library) => {
      project.write("command.mjs", `${commands[library]}\nconsole.log(JSON.stringify(process.cpuUsage()));`);
      const { user, system } = JSON.parse(
        project.run([process.execPath, "command.mjs", directory], { env }),
      ) as NodeJS.CpuUsage;
      lastMs = (user + system) / 1000;
    }),
  };
}

function killCase(project: Project, start: Start): BenchmarkCase {
  let lastMs = 0;
  return {
    name: "from the kill of a holder that hosts to the next holder",
    unit: "takeovers",
    unitCount: 1,
    lastTimeMs: () => lastMs,
    ...both(async (library) => {
      const directory = newDirectory(project);
      const holder = await start(library, directory);
      const next = await start(library, directory);
      await ask(holder, { turns: 1, keeps: true });
      const startMs = performance.now();
      holder.kill("SIGKILL");
      await ask(next, { turns: 1 });
      lastMs = performance.now() - startMs;
      next.kill();
    }),
  };
}

function handoverCase(project: Project, start: Start): BenchmarkCase {
  const groups = new Map<Library, { readonly file: string; readonly children: ChildProcess[]; waitMsMax: number }>();
  return {
    name: "handovers among eight processes",
    unit: "turns",
    unitCount: processCount * turns,
    targetRatioMax: 0.5,
    async prepare() {
      for (const library of ["tutti", reference] as const) {
        const directory = newDirectory(project);
        const children = await Promise.all(Array.from({ length: processCount }, () => start(library, directory)));
        groups.set(library, { file: path.join(directory, "count"), children, waitMsMax: 0 });
      }
    },
    ...both(async (library) => {
      const group = groups.get(library)!;
      writeFileSync(group.file, "");
      group.waitMsMax = Math.max(...(await Promise.all(group.children.map((child) => ask(child, { turns })))));
      return Number(readFileSync(group.file, "utf8"));
    }),
    note: () =>
      `longest wait in the last round: ${[...groups].map(([name, { waitMsMax }]) => `${name} ${waitMsMax.toFixed(0)} ms`).join(", ")}`,
  };
}
