import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { renameSync, rmSync } from "node:fs";
import path from "node:path";
import { freePorts } from "@tutti/testkit";
import { choosePackages } from "../../scripts/install/choose-packages.mjs";
import { installTarballs } from "../../scripts/install/install-tarballs.mjs";
import { planInstallation } from "../../scripts/install/plan-installation.mjs";
import { createProject, type Project } from "../installed/project.ts";
import { packsFolder } from "../installed/tarballs.ts";
import { shownFile } from "./guide-page.ts";

/** The packages of the application, other than Tutti's. */
export const nextPackages: readonly string[] = ["next@16.5.2", "react@19.3.1", "react-dom@19.3.1", "zod@4.6.7"];

/** A frame that is written and read, and a function with a variable and a local import on threads. */
const sumRoute = `import { createContext } from "@tutti/dataset";
import { triple } from "../triple.mjs";
const factor = 2;
const tutti = createContext({ threads: 2 });
export const dynamic = "force-dynamic";
export async function GET() {
  await tutti.rangeFrame(0, 3).write.parquet("rows");
  const sum = await tutti.parallelize([1, 2]).map((x) => triple(x) * factor).sum();
  return Response.json([await tutti.read.parquet("rows").count(), sum]);
}
`;

/** Builds an application with the guide's settings, and runs its standalone folder away from the project. */
export async function checkNext(project: Project): Promise<void> {
  for (const name of ["next.config.mjs", "tasks/check.mjs", "app/check/route.js"]) project.write(name, shownFile(name));
  project.write("app/layout.js", "export default ({ children }) => <html><body>{children}</body></html>;\n");
  project.write("app/sum/route.js", sumRoute);
  project.write("app/triple.mjs", "export const triple = (x) => x * 3;\n");
  const server = path.join(createProject().folder, "standalone");
  try {
    project.run([process.execPath, "node_modules/next/dist/bin/next", "build"]);
    renameSync(path.join(project.folder, ".next/standalone"), server);
  } finally {
    // The test runners of other recipes would search these.
    for (const name of [".next", "app"]) rmSync(path.join(project.folder, name), { recursive: true, force: true });
  }
  assert.deepEqual(await responsesOf(server, ["/sum", "/check?email=ada@example.org"]), ["[3,18]", "true"]);
}

/** The same in a project that pnpm has installed, whose `node_modules` has only links. */
export async function checkNextWithPnpm(): Promise<void> {
  const project = createProject();
  const dependencies = Object.fromEntries(nextPackages.map((one) => one.split("@") as [string, string]));
  project.write("package.json", JSON.stringify({ name: "shop", private: true, type: "module", dependencies }));
  const packages = choosePackages(project.folder, ["dataset", "runtime"]);
  installTarballs(planInstallation(project.folder, { packages, manager: "pnpm" }), {
    packs: packsFolder(),
    command: ["npx", "--yes", "--prefer-offline", "--package", "pnpm@12.21.0", "pnpm"],
  });
  await checkNext(project);
}

/** Starts the server of a standalone folder, and returns its response for each path. */
async function responsesOf(folder: string, paths: readonly string[]): Promise<readonly string[]> {
  const [port] = await freePorts(1);
  const env = { ...process.env, HOSTNAME: "127.0.0.1", PORT: String(port), NODE_PATH: undefined };
  const child = spawn(process.execPath, ["server.js"], { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(child, "exit");
  try {
    await new Promise<void>((resolve, reject) => {
      let output = "";
      child.once("exit", () => reject(new Error(`the server ended: ${output}`)));
      child.stdout.on("data", (chunk: Buffer) => {
        output += chunk.toString("utf8");
        if (output.includes("Ready")) resolve();
      });
    });
    return await Promise.all(paths.map(async (one) => await (await fetch(`http://127.0.0.1:${port}${one}`)).text()));
  } finally {
    child.kill();
    await ended;
  }
}
