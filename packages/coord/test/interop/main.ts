// Tests the client and its recipes with each kind of server: a single one, an ensemble, and Apache ZooKeeper.
// `npm run test:interop -- zookeeper [--only "standalone,apache old"]`
import { spawnSync } from "node:child_process";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { installNativeClient } from "./native-client.ts";
import { targetKinds } from "./target.ts";

const root = path.resolve(import.meta.dirname, "../../../..");
const folders = ["client", "recipes", "interop"].map((name) => `packages/coord/test/${name}`);

const { values } = parseArgs({ options: { only: { type: "string" } } });
const targets = chooseNames(targetKinds, values.only);
if (targets.includes("standalone")) installNativeClient();
const tally = createTally();
for (const target of targets) {
  console.log(`── ${target}`);
  // Runs one file at a time, because each may start Java servers, which need both cores of a small machine.
  const { status, error } = spawnSync("vitest", ["run", "--maxWorkers=1", "--project=quick:*", ...folders], {
    cwd: root,
    stdio: "inherit",
    env: { ...process.env, TUTTI_TARGET: target },
  });
  tally.record(target, status === 0 ? undefined : (error?.message ?? `vitest ended with ${status}`));
}
process.exitCode = tally.finish();
