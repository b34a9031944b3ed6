import { execFileSync, spawn } from "node:child_process";
import { readFileSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { EventLog } from "../../src/monitor/event-log.ts";
import { openHistory } from "../../src/monitor/summary/history.ts";
import { eventListenerOf } from "../../src/logger.ts";

const newFile = () => path.join(scratchFolder(), "events");

const elected = (term: number, master = "other") =>
  JSON.stringify({ v: 1, at: "2026-11-23T12:00:00.000Z", event: "elected", master, term });

test("a master reads only the end of a log that is longer than any string, and skips torn lines", () => {
  const file = newFile();
  writeFileSync(file, "");
  truncateSync(file, 2 ** 31);
  writeFileSync(file, `\n${elected(7)}\n{"eve`, { flag: "a" });
  const log = new EventLog(file, expect.unreachable);
  onTestFinished(() => log.close());
  log.catchUp();
  expect([log.summary.cluster.term, log.hasSkipped]).toEqual([7, true]);
});

test("a master reads each line of other masters once, also one that arrives in parts, and none of its own", () => {
  const file = newFile();
  const log = new EventLog(file, expect.unreachable);
  onTestFinished(() => log.close());
  const append = (text: string): void => {
    writeFileSync(file, text, { flag: "a" });
    log.catchUp();
  };
  log.write("elected", { master: "own", term: 1 });
  writeFileSync(file, `${elected(2, "é".repeat(700_000))}\n`, { flag: "a" });
  log.write("deposed", { master: "own" });
  append(elected(3).slice(0, 20));
  append(elected(3).slice(20));
  append("\n");
  rmSync(file);
  append(`${elected(4)}\n`);
  expect(log.summary.notices.map(({ text }) => text.slice(0, 36))).toEqual([
    "master own starts a new cluster",
    "master own has stopped leading",
    `master ${"é".repeat(29)}`,
    "master other takes over in term 3",
    "master other takes over in term 4",
  ]);
  expect(log.hasSkipped).toBe(false);
});

test.runIf(process.platform === "linux")(
  "an event log on a full disk warns once, and keeps its events in memory",
  () => {
    const problems: string[] = [];
    const log = new EventLog("/dev/full", (problem) => problems.push(problem));
    onTestFinished(() => log.close());
    log.write("elected", {});
    log.write("deposed", {});
    expect(problems).toEqual([expect.stringContaining("ENOSPC")]);
    expect(log.summary.notices).toHaveLength(2);
  },
);

const eventsIn = (file: string) =>
  Array.from(readFileSync(file, "utf8").matchAll(/^\{"v":1,.*"event":"(\w+)".*\}$/gm), ([, event]) => event);

test("the first event after the torn line of a killed master is kept, also at a takeover", () => {
  const file = newFile();
  writeFileSync(file, '{"eve');
  const log = new EventLog(file, expect.unreachable);
  onTestFinished(() => log.close());
  log.write("deposed", {});
  writeFileSync(file, '{"eve', { flag: "a" });
  log.catchUp();
  log.write("elected", {});
  expect(eventsIn(file)).toEqual(["deposed", "elected"]);
});

test("an event log that is deleted or rotated continues under its name", () => {
  const file = newFile();
  const log = new EventLog(file, expect.unreachable);
  onTestFinished(() => log.close());
  rmSync(file);
  log.write("elected", {});
  renameSync(file, `${file}.1`);
  writeFileSync(file, "");
  log.write("deposed", {});
  expect([eventsIn(`${file}.1`), eventsIn(file)]).toEqual([["elected"], ["deposed"]]);
});

test("an event log keeps its file if the working directory changes", () => {
  const file = newFile();
  const home = process.cwd();
  onTestFinished(() => process.chdir(home));
  process.chdir(path.dirname(file));
  const log = new EventLog(path.basename(file), expect.unreachable);
  onTestFinished(() => log.close());
  process.chdir(scratchFolder());
  log.write("elected", {});
  expect(eventsIn(file)).toEqual(["elected"]);
});

test.runIf(process.platform !== "win32")("the events of a pipe can be read", async () => {
  const file = newFile();
  execFileSync("mkfifo", [file]);
  spawn("sh", ["-c", `echo "$1" > "$0"`, file, elected(3)]);
  const history = await openHistory(file);
  history.close();
  expect(history.summary.cluster.term).toBe(3);
});

test("an event log whose directory is deleted warns once", () => {
  const file = newFile();
  const problems: string[] = [];
  const log = new EventLog(file, (problem) => problems.push(problem));
  onTestFinished(() => log.close());
  rmSync(path.dirname(file), { recursive: true });
  for (const event of ["elected", "deposed"]) log.write(event, {});
  expect(problems).toEqual([expect.stringContaining("ENOENT")]);
});

test("a standby can take over after its event log was deleted", () => {
  const file = newFile();
  const problems: string[] = [];
  const log = new EventLog(file, (problem) => problems.push(problem));
  onTestFinished(() => log.close());
  rmSync(file);
  log.catchUp();
  expect(problems).toEqual([expect.stringContaining("ENOENT")]);
});

test("a logger or a listener that throws costs its lines and one warning", async () => {
  const fail = () => {
    throw new Error("no space left");
  };
  const listener = eventListenerOf({ onEvent: fail, logger: { debug: fail, info: fail, warn: fail, error: fail } });
  const warnings = await collectWarnings(() => ["leads", "warning: slow"].forEach(listener));
  expect(warnings).toEqual([expect.stringContaining("no space left")]);
});
