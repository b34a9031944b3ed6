// Scales the shipped StatefulSets, with their own arguments and probes: npm run test:stress -- manifests [--only coord,topics]
// This program installs the packages, and runs itself again in new namespaces that have no route to this machine.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally, eventually, isolation, type Machine, startMachines } from "@tutti/testkit";
import { createProject } from "../installed/project.ts";
import { tarballs } from "../installed/tarballs.ts";
import { type ServerKind, serverKinds } from "./server-processes.ts";
import { StatefulSet } from "./stateful-set.ts";

async function growAndShrink(kind: ServerKind, machines: readonly Machine[]): Promise<void> {
  const set = new StatefulSet(kind, machines);
  const untilShown = (name: string, status: number, pattern: RegExp): Promise<void> =>
    eventually(async () => {
      const command = set.run(name);
      assert.equal(await command.ended, status, command.output());
      assert.match(command.output(), pattern);
    });
  const scale = async (size: number, { grows }: { readonly grows: boolean }): Promise<void> => {
    console.log(`${kind}: ${size} servers`);
    await set.scale(
      size,
      grows ? () => untilShown("status", 1, new RegExp(`server ${size} is not a member`)) : undefined,
    );
    await untilShown("status", 0, new RegExp(`tolerates ${(size - 1) / 2} more failures?\n`));
    await untilShown("compare", 0, new RegExp(`all ${size} replicas are equal`));
  };
  await set.scale(1);
  await scale(3, { grows: true });
  await scale(5, { grows: true });
  await scale(3, { grows: false });
  set.loseVolume(machines[3] as Machine);
  await scale(5, { grows: true });
  await set.scale(0);
}

const { values, positionals } = parseArgs({ options: { only: { type: "string" } }, allowPositionals: true });
const [directory, installation] = positionals;
if (directory !== undefined && installation !== undefined) {
  await growAndShrink(
    values.only as ServerKind,
    await startMachines(["pod0", "pod1", "pod2", "pod3", "pod4"], { directory, installation }),
  );
} else {
  const installed = createProject(tarballs().filter((file) => /consensus|coord|topics/.test(path.basename(file))));
  const tally = createTally();
  for (const kind of chooseNames(serverKinds, values.only)) {
    const program = [
      process.execPath,
      ...process.execArgv,
      import.meta.filename,
      "--only",
      kind,
      createProject().folder,
      installed.folder,
    ];
    await tally.check(`${kind} goes from 1 to 3, 5, 3 and 5 servers`, () =>
      assert.equal(
        spawnSync("unshare", [...isolation, ...program], {
          stdio: "inherit",
          timeout: 15 * 60_000,
          killSignal: "SIGKILL",
        }).status,
        0,
      ),
    );
  }
  process.exitCode = tally.finish();
}
