// Runs the commands of "Several machines" in docs/guide/cluster.md on four network namespaces with separate file systems, and then
// RDDs, frames, ML and a stream, each also while a worker is killed: `npm run test:interop -- namespaces [--packs FOLDER]`.
// Without a folder of tarballs, it packs the packages. Needs user namespaces.
//
// This program installs the packages, and runs itself again in new namespaces that have no route to this machine.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally, eventually, isolation, startMachines, type Machine, type MachineCommand } from "@tutti/testkit";
import { installPackages } from "./install-packages.ts";

const { values } = parseArgs({ options: { packs: { type: "string" }, inside: { type: "string" } } });
const runMsMax = 10 * 60_000;
const read = (file: string): string => readFileSync(path.join(import.meta.dirname, file), "utf8");

function runIsolated(): number {
  const directory = mkdtempSync(path.join(tmpdir(), "tutti-namespaces-"));
  // The child gets the interrupt of a terminal, too. This process must stay to remove the directory.
  process.on("SIGINT", () => undefined);
  try {
    const { devDependencies } = JSON.parse(read("../../../package.json")) as {
      devDependencies: Record<string, string>;
    };
    const others = [`@uwdata/flechette@${devDependencies["@uwdata/flechette"]}`];
    installPackages(path.join(directory, "installation"), { packs: values.packs, others });
    const program = [process.execPath, ...process.execArgv, import.meta.filename, "--inside", directory];
    const limits = { timeout: runMsMax, killSignal: "SIGKILL" } as const;
    const { status, error } = spawnSync("unshare", [...isolation, ...program], { stdio: "inherit", ...limits });
    if (error !== undefined) throw error;
    return status ?? 1;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the code of the guide's section: the shell lines that contain a string, and the program. */
function readGuide(): { readonly lineWith: (part: string) => string; readonly program: string } {
  const [, section = ""] = /^## Several machines\n(.*?)^## /ms.exec(read("../../../../../docs/guide/cluster.md")) ?? [];
  const codeIn = (language: string): string =>
    [...section.matchAll(new RegExp(`^\`\`\`${language}.*?\\n(.*?)^\`\`\``, "gms"))].map(([, code]) => code).join("");
  const lines = codeIn("sh").trim().split("\n");
  const used = ["openssl", "zoo.cfg  ", "export", "tutti-coord", "tutti master", "tutti worker"];
  assert.equal(lines.length, used.length, "the suite must run each command of the guide");
  return {
    lineWith: (part) => lines.find((line) => line.includes(part)) ?? assert.fail(`the guide has no ${part}`),
    program: codeIn("ts"),
  };
}

async function outputOf(command: MachineCommand): Promise<string> {
  assert.equal(await command.ended, 0, command.output());
  return command.output();
}

interface ListedWorker {
  readonly worker: string;
  readonly host: string;
  readonly address: string;
  readonly isUp: boolean;
}

async function runInside(directory: string): Promise<number> {
  const { lineWith, program } = readGuide();
  const installation = path.join(directory, "installation");
  const machines = await startMachines(["control", "left", "right", "driver"], { directory, installation });
  const [control, left, right, driver] = machines as readonly [Machine, Machine, Machine, Machine];
  const start = (machine: Machine, line: string): MachineCommand => machine.start(`${lineWith("export")}\n${line}`);
  const run = (line: string): Promise<string> => outputOf(start(driver, line));

  for (const machine of machines) mkdirSync(machine.pathOf("/etc/tutti"));
  await outputOf(control.start(`${lineWith("openssl")}\n${lineWith("zoo.cfg  ")}`));
  for (const other of machines.slice(1)) cpSync(control.pathOf("/etc/tutti/secret"), other.pathOf("/etc/tutti/secret"));
  const members = [start(control, lineWith("tutti-coord")), start(control, lineWith("tutti master"))];
  const startWorker = (machine: Machine): MachineCommand => {
    const worker = start(machine, lineWith("tutti worker"));
    members.push(worker);
    return worker;
  };
  startWorker(left);
  let victim = startWorker(right);
  const untilBothAreUp = (): Promise<readonly ListedWorker[]> =>
    eventually(async () => {
      assert.match(victim.output(), /registered/);
      const listed = JSON.parse(await run("npx tutti workers --json")) as ListedWorker[];
      const shown = listed.map(({ host, address, isUp }) => [host, address.split(":")[0], isUp].join(" "));
      assert.deepEqual(shown.toSorted(), [`left ${left.address} true`, `right ${right.address} true`]);
      return listed;
    }, 60_000);

  const tally = createTally();
  const check = (name: string, body: () => Promise<unknown>): Promise<void> => {
    console.log(name);
    return tally.check(name, body);
  };
  await check("the workers register with their own addresses, without a warning", async () => {
    await untilBothAreUp();
    for (const member of members.slice(1)) assert.doesNotMatch(member.output(), /warning/i);
  });
  await check("another machine reads the health and metrics of each member", async () => {
    for (const { address } of [control, left, right]) {
      const get = (page: string): string => `await (await fetch("http://${address}:9100/${page}"))`;
      const script = `console.log(${get("health")}.status, ${get("metrics")}.text())`;
      assert.match(await run(`node --input-type=module -e '${script}'`), /^200 .*tutti_/s);
    }
  });
  await check("the guide's program prints its result", async () => {
    writeFileSync(driver.pathOf("main.ts"), program);
    assert.equal(await run("node main.ts"), `${/\/\/ => (.*)/.exec(program)?.[1]}\n`);
  });

  writeFileSync(driver.pathOf("workloads.ts"), read("workloads-main.ts"));
  for (const workload of ["rdd", "frames", "ml", "stream"]) {
    await check(`${workload}: right results`, () => run(`node workloads.ts ${workload}`));
    await check(`${workload}: right results while a worker is killed`, async () => {
      const { worker = "" } = (await untilBothAreUp()).find(({ host }) => host === right.name) ?? {};
      try {
        await run(`node workloads.ts ${workload} ${worker} ${victim.pid}`);
      } finally {
        await outputOf(right.start(`/bin/kill -KILL -- -${victim.pid} || true`));
        await victim.ended;
        victim = startWorker(right);
        await untilBothAreUp();
      }
    });
  }
  await check("a worker removes the folders of its killed predecessors", () =>
    eventually(() => {
      const folders = readdirSync(right.pathOf("/tmp")).filter((name) => name.startsWith("tutti-worker-"));
      assert.equal(folders.length, 1, folders.join());
    }, 10_000),
  );
  await check("a file that only the driver has: the error and tutti job name the worker and the remedy", async () => {
    const named = /worker w\d+ at (left|right).*same absolute path/;
    const failing = start(driver, "node workloads.ts private-file");
    assert.equal(await failing.ended, 1);
    assert.match(failing.output(), named);
    const { job = "" } = (JSON.parse(await run("npx tutti jobs --json")) as { job: string }[]).at(-1) ?? {};
    const shown = await run(`npx tutti job ${job}`);
    assert.match(shown, /count at workloads\.ts:\d+ +failed/);
    assert.match(shown, named);
  });
  const status = tally.finish();
  if (status !== 0) for (const member of members) console.error(member.output().slice(-1500));
  return status;
}

// The end of the first process in a PID namespace ends all others.
process.exit(values.inside === undefined ? runIsolated() : await runInside(values.inside));
