// Executes the commands of the operating guide on ensembles of the installed servers, whose links have a secret and TLS:
// npm run test:stress -- runbooks [--only coord,topics]
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { createProject } from "../installed/project.ts";
import { tarballs } from "../installed/tarballs.ts";
import { runbooks, type Scene } from "./runbooks.ts";
import { type ServerKind, serverKinds, ServerProcesses } from "./server-processes.ts";
import { SteadyLoad } from "./steady-load.ts";

const { values } = parseArgs({ options: { only: { type: "string" } } });
const page = readFileSync(path.resolve(import.meta.dirname, "../../docs/guide/operating.md"), "utf8");
const commands = [...page.matchAll(/^ *```sh\n([^]*?)\n *```/gm)].flatMap(([, block = ""]) =>
  block.split("\n").map((line) => line.trim()),
);
const unused = new Set(commands);
const installed = createProject(tarballs().filter((file) => /consensus|coord|topics/.test(path.basename(file))));
const tally = createTally();

function shown(part: string): string {
  const command = commands.find((line) => line.includes(part));
  assert.ok(command !== undefined, `the guide shows no command with ${part}`);
  unused.delete(command);
  return command;
}

async function runAll(servers: ServerProcesses): Promise<void> {
  const { kind } = servers;
  const expecting =
    (isOk: boolean): Scene["run"] =>
    async (id, part) => {
      const outcome = await servers.shell(id, `${shown(`{ tutti-${kind}`)}\n${shown(part)}`);
      assert.equal(outcome.isOk, isOk, `${shown(part)} must ${isOk ? "succeed" : "fail"}:\n${outcome.output}`);
      return outcome.output;
    };
  const scene: Scene = { servers, load: new SteadyLoad(servers), run: expecting(true), fail: expecting(false) };
  servers.settings.hasTls = true;
  for (const id of servers.settings.listed) servers.start(id);
  await servers.untilServing();
  // Later runbooks need the earlier ones, so the first failure ends the run.
  for (const runbook of runbooks[kind]) {
    console.log(`${kind}: ${runbook.name}`);
    await runbook(scene);
    tally.record(runbook.name, undefined);
  }
}

for (const kind of chooseNames(serverKinds, values.only))
  await ServerProcesses.use(kind as ServerKind, installed, runAll).catch((thrown: Error) =>
    tally.record(kind, thrown.stack),
  );
if (values.only === undefined)
  await tally.check("each command of the guide has run", () => assert.deepEqual([...unused], []));
process.exitCode = tally.finish();
