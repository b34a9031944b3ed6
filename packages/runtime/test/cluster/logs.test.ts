import { execFileSync, spawn } from "node:child_process";
import { renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import path from "node:path";
import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { openEventLog, readLines } from "../../src/cluster/master/event-log.ts";
import { readLastLines } from "../../src/cluster/master/last-lines.ts";
import { eventListenerOf } from "../../src/logger.ts";

const newFile = () => path.join(scratchFolder(), "events");

test.each([0, 1, 7, 1000])("the last %d lines of a file are those of a plain read", (count) => {
  const lines = Array.from({ length: 40 }, (_, index) => "é".repeat((index * 7919 * index) % 150_000));
  const file = newFile();
  for (const end of ["", "\n"]) {
    writeFileSync(file, lines.toReversed().join("\n") + end);
    const all = lines.toReversed().filter((line) => line !== "");
    expect(readLastLines(file, count)).toEqual(all.slice(Math.max(0, all.length - count)));
  }
});

test("an event log opens although it is longer than any string, and skips torn lines", () => {
  const file = newFile();
  const line = '{"event":"elected"}';
  writeFileSync(file, "");
  truncateSync(file, 2 ** 31);
  writeFileSync(file, `\n${`${line}\n`.repeat(100_000)}{"eve`, { flag: "a" });
  expect(new Set(readLines(file))).toEqual(new Set([line]));
});

test.runIf(process.platform === "linux")(
  "an event log on a full disk warns once, and keeps its events in memory",
  () => {
    const problems: string[] = [];
    const log = openEventLog("/dev/full", (problem) => problems.push(problem));
    onTestFinished(() => log.close());
    log.write("elected", {});
    log.write("deposed", {});
    expect(problems).toEqual([expect.stringContaining("ENOSPC")]);
    expect(log.lines()).toHaveLength(2);
  },
);

const eventsIn = (file: string) => readLines(file).map((line) => (JSON.parse(line) as { event: string }).event);

test("the first event after the torn line of a killed master is kept, also at a takeover", () => {
  const file = newFile();
  writeFileSync(file, '{"eve');
  const log = openEventLog(file, expect.unreachable);
  onTestFinished(() => log.close());
  log.write("deposed", {});
  writeFileSync(file, '{"eve', { flag: "a" });
  log.reload();
  log.write("elected", {});
  expect(eventsIn(file)).toEqual(["deposed", "elected"]);
});

test("an event log that is deleted or rotated continues under its name", () => {
  const file = newFile();
  const log = openEventLog(file, expect.unreachable);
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
  const log = openEventLog(path.basename(file), expect.unreachable);
  onTestFinished(() => log.close());
  process.chdir(scratchFolder());
  log.write("elected", {});
  expect(eventsIn(file)).toEqual(["elected"]);
});

test.runIf(process.platform !== "win32")("the events of a pipe can be read", () => {
  const file = newFile();
  execFileSync("mkfifo", [file]);
  spawn("sh", ["-c", `echo '{"event":"elected"}' > "$0"`, file]);
  expect(eventsIn(file)).toEqual(["elected"]);
});

test("an event log whose directory is deleted warns once", () => {
  const file = newFile();
  const problems: string[] = [];
  const log = openEventLog(file, (problem) => problems.push(problem));
  onTestFinished(() => log.close());
  rmSync(path.dirname(file), { recursive: true });
  for (const event of ["elected", "deposed"]) log.write(event, {});
  expect(problems).toEqual([expect.stringContaining("ENOENT")]);
});

test("a standby can take over after its event log was deleted", () => {
  const file = newFile();
  const problems: string[] = [];
  const log = openEventLog(file, (problem) => problems.push(problem));
  onTestFinished(() => log.close());
  rmSync(file);
  log.reload();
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
