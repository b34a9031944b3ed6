import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { writeFolder } from "./write-folder.ts";

interface Outcome {
  readonly value: unknown;
  readonly warnings: readonly string[];
}

/** Runs a program on plain Node.js, because the test runner loads modules in its own way. The worker has no variables of the driver. */
export async function runWithState(
  place: string,
  { head, body, options = "{}", ...files }: Readonly<Record<string, string>>,
): Promise<Outcome> {
  const runtime = path.join(import.meta.dirname, "../../..");
  const main = `
    import { spawn } from "node:child_process";
    import { createExecutor, perThread } from "@tutti/runtime";
    ${head}
    const warnings = [];
    process.on("warning", ({ name, message }) => name === "TuttiWarning" && warnings.push(message));
    let worker;
    const command = [...process.execArgv, "node_modules/@tutti/runtime/src/cluster/cli/main.ts", "worker", "--slots=1", "--master-wait-ms=20000"];
    const onListening = ({ port }) => (worker = spawn(process.execPath, [...command, "--master=127.0.0.1:" + port], { env: { TZ: "UTC", TMPDIR: process.env.TMPDIR }, stdio: "ignore" }));
    const executor = ${place === "worker"}
      ? await (await import("@tutti/runtime/cluster")).startClusterExecutor({ ...${options}, onListening })
      : createExecutor({ ...${options}, threads: ${Number(place === "thread")} });
    try {
      const value = await (async () => { ${body} })();
      await new Promise(setImmediate);
      console.log(JSON.stringify({ value, warnings }));
    } finally {
      await executor.close();
      worker?.kill("SIGKILL");
    }`;
  const cwd = writeFolder({
    ...files,
    "package.json": '{ "type": "module" }',
    "node_modules/@tutti/runtime": { link: runtime },
    "main.js": main,
  });
  const env = { TMPDIR: writeFolder(), TZ: "Asia/Tokyo", LC_ALL: "de_DE.UTF-8", TOKEN: "hunter2", REGION: "north" };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--conditions=@tutti/source", "main.js", "--dry-run"],
    { cwd, env },
  );
  return JSON.parse(stdout) as Outcome;
}
