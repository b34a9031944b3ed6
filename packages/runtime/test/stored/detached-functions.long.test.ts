import { readFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { connectCluster } from "../../src/cluster/index.ts";
import type { AnyFunction, JobGraph } from "../../src/index.ts";
import { startLocalCluster } from "../cluster/local-cluster.ts";
import { writeFolder } from "../shipping/project/write-folder.ts";

/** Release 0.2.0 has run a job for each function of `program.js`, and has crashed. Each result has a random number. */
const sample = JSON.parse(readFileSync(new URL("detached-functions.json", import.meta.url), "utf8")) as {
  readonly files: Record<string, string>;
  readonly nodes: Record<string, string>;
  readonly results: Record<string, unknown>;
};

test("a restarted program takes the results that release 0.2.0 has stored for its functions, unless they differ", async () => {
  const secret = Buffer.from("the secret of the stored sample of functions");
  const master = { resultRetentionMs: 100 * 365 * 24 * 3_600_000, secret };
  const cluster = await startLocalCluster({ workerCount: 1, nodes: sample.nodes, master, worker: { secret } });
  onTestFinished(cluster.close);
  const driver = await connectCluster(cluster.coord, { secret, sessionTimeoutMs: 30_000, masterWaitMs: 600_000 });
  onTestFinished(() => driver.close());
  const executor = driver.detachedAs("prices");
  const load = async (files: Record<string, string>) => {
    const folder = writeFolder(files);
    const { functions } = (await import(path.join(folder, "program.js"))) as { functions: Record<string, AnyFunction> };
    return { folder, functions };
  };
  const { folder, functions } = await load(sample.files);
  // The task is no file of the project, so a job needs the project only for its function.
  const module = { specifier: "tasks", url: pathToFileURL(path.join(folder, "node_modules/tasks/index.mjs")).href };
  const run = async (name: string, fn: AnyFunction): Promise<unknown> => {
    const stage = { id: 0, name, partitionCount: 1, inputs: [], module, exportName: "task", args: undefined };
    const job: JobGraph = { name, stages: [{ ...stage, closures: [fn] }] };
    return (await executor.run(job)).partitions;
  };
  const changed = await load({ ...sample.files, "helpers.js": sample.files["helpers.js"]!.replace("x + 1", "x + 2") });
  expect(await run("plain", changed.functions["plain"]!)).toEqual([[[2, expect.any(Number)]]]);
  for (const [name, result] of Object.entries(sample.results))
    expect(await run(name, functions[name]!)).toEqual(result);
});
