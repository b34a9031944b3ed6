/**
 * Runs Curator's own tests with servers of Tutti.
 *
 *     npm run test:interop -- curator [--all] [--apache] [--only TestReaper,TestLeaderLatch] [--jobs 3] [--logs DIRECTORY]
 *
 * Without `--all` or `--only`, the classes in `chosen-classes.ts` run. A test that fails runs with Apache ZooKeeper, too, and
 * counts as failed only if it passes there. `--apache` runs all tests with Apache ZooKeeper. `--logs` keeps the logs.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { fetchCuratorTests } from "../interop/fetch-apache.ts";
import { chosenClasses } from "./chosen-classes.ts";
import { CuratorRun, type ServerKind } from "./curator-run.ts";
import { prepareTests } from "./prepare-tests.ts";
import { refusals } from "./refusals.ts";
import type { Outcome } from "./run-class.ts";

const { values } = parseArgs({
  options: {
    all: { type: "boolean", default: false },
    apache: { type: "boolean", default: false },
    only: { type: "string" },
    jobs: { type: "string", default: "3" },
    logs: { type: "string" },
  },
});

const server: ServerKind = values.apache ? "apache" : "tutti";
const tally = createTally();

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function simpleNameOf(className: string): string {
  return className.slice(className.lastIndexOf(".") + 1);
}

function choose(classes: readonly string[]): string[] {
  const wanted = new Set(chooseNames(classes.map(simpleNameOf), values.only ?? [...chosenClasses].join(",")));
  return classes.filter((name) => {
    const title = simpleNameOf(name);
    if (values.only === undefined && server === "tutti" && refusals.has(title)) return false;
    return (values.all && values.only === undefined) || wanted.has(title);
  });
}

/** Returns the ids of the tests that pass with Apache ZooKeeper. */
async function passedByApache(run: CuratorRun, title: string, failed: readonly Outcome[]): Promise<Set<string>> {
  if (failed.length === 0 || server === "apache") return new Set(failed.map(({ id }) => id));
  const outcomes = await run.run(
    failed.map(({ id }) => id),
    { server: "apache", title },
  );
  return new Set(outcomes.filter(({ result }) => result === "passed").map(({ id }) => id));
}

async function judge(run: CuratorRun, className: string): Promise<void> {
  const title = simpleNameOf(className);
  const startMs = performance.now();
  const outcomes = await run.run([className], { server, title });
  const failed = outcomes.filter(({ result }) => result === "failed");
  const blamed = await passedByApache(run, title, failed);
  const passed = outcomes.filter(({ result }) => result === "passed");
  for (const { name } of passed) tally.record(name, undefined);
  // A broken harness fails with both servers. Only `--all` includes classes that have no enabled test.
  if (passed.length + blamed.size === 0 && (failed.length > 0 || !values.all)) tally.record(title, "no test passed");
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0);
  print(`${title}: ${passed.length} passed, ${blamed.size} failed, ${seconds} s`);
  for (const { name, failures } of passed) {
    if (failures.length > 0) print(`  passed at attempt ${failures.length + 1}: ${name}: ${failures.join("; ")}`);
  }
  for (const { id, name, reason } of failed) {
    if (blamed.has(id)) tally.record(`${title}: ${name}`, reason);
    else print(`  fails with Apache ZooKeeper, too: ${name}: ${reason}`);
  }
}

async function runAll(classPath: string, directory: string): Promise<void> {
  const tests = prepareTests(classPath, directory);
  const run = new CuratorRun(tests, directory);
  const waiting = choose(tests.classes);
  const worker = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await judge(run, next);
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, worker));
  if (server === "tutti") for (const [title, reason] of refusals) print(`${title} does not run: it ${reason}`);
  process.exitCode = tally.finish();
}

const { classPath } = fetchCuratorTests();
const directory = values.logs ?? mkdtempSync(path.join(tmpdir(), "tutti-curator-"));
mkdirSync(directory, { recursive: true });
try {
  await runAll(classPath, directory);
} finally {
  if (values.logs === undefined) rmSync(directory, { recursive: true, force: true });
}
