// Runs four services and three series of short commands in one shared directory, and kills, pauses, blocks and restarts them:
//
//   npm run test:stress -- directory [--minutes 10] [--faults 100] [--seed 1] [--beside previous] [--removals] [--as-macos]
//
// It runs until both the minutes and the faults are reached. With `--beside`, every other process is of that release. `--removals` also
// removes and replaces files of the directory. `--as-macos` runs the processes under an imitation of that system.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createPrng } from "@tutti/stdx";
import { createTally, imitateSystem } from "@tutti/testkit";
import { releaseSources } from "../../../../e2e/installed/release-tree.ts";
import { previousRelease } from "../../../../e2e/installed/releases.ts";
import { readClaim } from "../../src/directory/host-claim.ts";
import { treeFolderOf } from "../../src/directory/tree-folder.ts";
import { connect } from "../../src/index.ts";
import { judgeJournal } from "./judge-journal.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "10" },
    faults: { type: "string", default: "100" },
    seed: { type: "string", default: "1" },
    beside: { type: "string" },
    removals: { type: "boolean", default: false },
    "as-macos": { type: "boolean", default: false },
  },
});
const prng = createPrng(Number(values.seed));
const top = mkdtempSync(path.join(tmpdir(), "tutti-directory-"));
const imitation = values["as-macos"] ? imitateSystem("macos", top) : {};
const directory = path.join(imitation["TMPDIR"] ?? top, "shared");
const folder = treeFolderOf(directory);
const journal = path.join(top, "journal");
const programs = [path.join(import.meta.dirname, "stress-process.ts")];
if (values.beside !== undefined) {
  programs.push(
    path.join(
      releaseSources(values.beside === "previous" ? previousRelease : values.beside),
      "packages/coord/test/directory/stress-process.ts",
    ),
  );
  cpSync(programs[0]!, programs[1]!);
}
const crashes: string[] = [];
const faults: Record<string, number> = {};
let startCount = 0;

/** A place for one process after the other. */
interface Slot {
  readonly role: "service" | "command";
  /** True while an ended process is not replaced. */
  isResting: boolean;
  current?: { readonly name: string; readonly child: ChildProcess; readonly exited: Promise<unknown> } | undefined;
}

const slots = Array.from({ length: 7 }, (_, index): Slot => ({
  role: index < 4 ? "service" : "command",
  isResting: false,
}));
const note = (line: string): void => appendFileSync(journal, `${line}\n`);
const pick = <T>(choices: readonly T[]): T => choices[prng.nextBelow(choices.length)]!;

function start(slot: Slot): void {
  const name = `p${(startCount += 1)}`;
  const env = { NODE_COMPILE_CACHE: path.join(top, "compiled"), ...process.env, ...imitation };
  const flags = ["--conditions=@tutti/source", "--disable-warning=TUTTI_OPERATION"];
  const args = [...flags, programs[startCount % programs.length]!, directory, journal, name, slot.role];
  const child = spawn(process.execPath, args, { env, stdio: "inherit" });
  const exited = once(child, "exit").then(([status]) => {
    if (status) crashes.push(`${name} ended with status ${status}`);
    slot.current = undefined;
    if (!slot.isResting) start(slot);
  });
  slot.current = { name, child, exited };
}

process.on("exit", () => {
  for (const { current } of slots) current?.child.kill("SIGKILL");
  if (process.exitCode === 0) rmSync(top, { recursive: true, force: true, maxRetries: 3 });
  else console.log(`the journal and the directory are in ${top}`);
});

async function end(chosen: readonly Slot[], signal: NodeJS.Signals): Promise<void> {
  const running = chosen.flatMap(({ current }) => current ?? []);
  for (const { name, child } of running) {
    note(`${name} ${signal}`);
    child.kill(signal);
  }
  const isLate = await Promise.race([
    Promise.all(running.map(({ exited }) => exited)),
    sleep(120_000, true, { ref: false }),
  ]);
  if (isLate === true) throw new Error(`a process does not end after ${signal}`);
}

function hostSlots(): readonly Slot[] {
  const pid = readClaim(folder)?.pid;
  return slots.filter(({ current }) => pid !== undefined && current?.child.pid === pid);
}

/** Changes files as another program would. They may vanish meanwhile, or appear in a folder that is being removed. */
function damage(change: () => void): void {
  note("suite damaging");
  try {
    change();
  } catch (thrown) {
    if (!["ENOENT", "ENOTEMPTY"].includes((thrown as NodeJS.ErrnoException).code ?? "")) throw thrown;
  }
  note("suite damaged");
}

const olderLog = path.join(top, "older-log");
const damages: Readonly<Record<string, () => void>> = {
  "remove all": () => rmSync(directory, { recursive: true }),
  "remove a file": () => rmSync(path.join(folder, pick(readdirSync(folder))), { recursive: true }),
  "remove the log": () => rmSync(path.join(folder, "log")),
  "replace the log"() {
    const log = path.join(folder, "log");
    copyFileSync(log, `${olderLog}.next`);
    if (existsSync(olderLog)) renameSync(olderLog, log);
    renameSync(`${olderLog}.next`, olderLog);
  },
};

const actions: Readonly<Record<string, (slot: Slot) => unknown>> = {
  kill: (slot) => end([slot], "SIGKILL"),
  close: (slot) => end([slot], "SIGTERM"),
  // The signal would end a process that does not listen to it yet.
  block: ({ current }) =>
    readFileSync(journal, "utf8").includes(`${current?.name} wrote`) && current?.child.kill("SIGUSR2"),
  async pause(slot) {
    const { child } = slot.current ?? {};
    child?.kill("SIGSTOP");
    await sleep(prng.nextBelow(2000));
    // Others must keep waiting for it, even if the host changes or the directory is removed meanwhile.
    if (values.removals && prng.nextBelow(2) === 0) damage(damages["remove all"]!);
    else
      await end(
        hostSlots().filter((host) => host !== slot),
        "SIGKILL",
      );
    await sleep(prng.nextBelow(1000));
    child?.kill("SIGCONT");
  },
  "kill all": () => end(slots, "SIGKILL"),
  ...Object.fromEntries(Object.entries(damages).map(([name, change]) => [name, () => damage(change)])),
};

/** Lets all processes run, or only one or two series of commands, which are then often alone. */
async function setActive(count: number): Promise<void> {
  for (const [index, slot] of slots.entries()) slot.isResting = index < slots.length - count;
  await end(
    slots.filter(({ isResting }) => isResting),
    "SIGTERM",
  );
  for (const slot of slots) if (!slot.isResting && slot.current === undefined) start(slot);
}

/** Waits for a new line of each kind. */
async function waitFor(...kinds: readonly string[]): Promise<void> {
  const { size } = statSync(journal);
  for (const endMs = Date.now() + 120_000; Date.now() < endMs && crashes.length === 0; await sleep(50)) {
    const added = readFileSync(journal).toString("utf8", size);
    if (kinds.every((kind) => added.includes(` ${kind}`))) return;
  }
  throw new Error(`no process reaches ${kinds.join(" and ")}. ${crashes.join(", ")}`);
}

note("suite start");
const endMs = Date.now() + Number(values.minutes) * 60_000;
const choices = [
  "kill",
  "kill",
  "kill",
  "close",
  "close",
  "pause",
  "pause",
  "block",
  ...(values.removals ? Object.keys(damages) : []),
];
for (let round = 0; round < Number(values.faults) || Date.now() < endMs; round += 1) {
  const hasServices = round % 12 < 6;
  if (round % 6 === 0) await setActive(hasServices ? slots.length : 1 + prng.nextBelow(2));
  await waitFor("enter", "wrote", hasServices ? "tick" : "command");
  await sleep(prng.nextBelow(1000));
  const action = round % 40 === 3 ? "kill all" : pick(choices);
  faults[action] = (faults[action] ?? 0) + 1;
  const [host] = prng.nextBelow(3) > 0 ? hostSlots() : [];
  await actions[action]!(host ?? pick(slots.filter(({ isResting }) => !isResting)));
  if (round % 50 === 49) console.log(`${round + 1} faults`);
}
await waitFor("enter", "wrote");
for (const slot of slots) slot.isResting = true;
await end(slots, "SIGKILL");

// Under the imitation, the files of the killed processes are of another realm than this process.
if (values["as-macos"])
  for (const name of readdirSync(folder)) if (name !== "log") rmSync(path.join(folder, name), { recursive: true });
const session = await connect({ directory });
const { problems, counts } = await judgeJournal(readFileSync(journal, "utf8"), session);
console.log({ ...counts, processes: startCount, faults });
await session.close();
const tally = createTally();
for (const [name, found] of Object.entries({ ...problems, "no process fails": crashes }))
  tally.record(name, found.length === 0 ? undefined : found.slice(0, 10).join("\n"));
process.exitCode = tally.finish();
