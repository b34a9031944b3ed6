import { fork } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Texts } from "./make-mutants.ts";

/** A test that has passed, and its duration. */
export interface Test {
  readonly id: string;
  readonly file: string;
  readonly ms: number;
}

/** The tests that match one of the filters, or some tests of an earlier run. */
export type Selection = { readonly filters: readonly string[] } | { readonly tests: readonly Test[] };

/** A message of the program that runs the tests. The second kind ends the run. */
export type Report = { readonly passed: Test } | { readonly failure: string | undefined };

export interface Run {
  readonly failure: string | undefined;
  readonly passed: readonly Test[];
  /** The lines that load-texts.ts has written. */
  readonly trace: readonly string[];
}

/**
 * Runs tests with replaced sources, until one fails or none has finished for `hangMs`. `program` receives the selection,
 * lets its tests import load-texts.ts first, and sends reports.
 */
export async function runTests(
  selection: Selection,
  { program, texts, hangMs }: { readonly program: URL; readonly texts: Texts; readonly hangMs: number },
): Promise<Run> {
  const folder = mkdtempSync(path.join(tmpdir(), "mutant-"));
  writeFileSync(path.join(folder, "texts.json"), JSON.stringify(texts));
  writeFileSync(path.join(folder, "trace.txt"), "");
  // The run has its own process group and temporary folder, because a killed test cleans up nothing.
  const child = fork(program, {
    // An endless mutant may allocate without a bound.
    execArgv: [...process.execArgv, "--max-old-space-size=1024"],
    env: { ...process.env, MUTANT_RUN: folder, TMPDIR: folder },
    stdio: "ignore",
    detached: true,
  });
  const stop = (): void => {
    if (child.pid !== undefined && child.connected) process.kill(-child.pid, "SIGKILL");
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once("exit", stop);
  const passed: Test[] = [];
  const end = Promise.withResolvers<string | undefined>();
  const timer = setTimeout(end.resolve, hangMs, "a test hangs");
  child.once("exit", () => end.resolve("the process of the tests has ended"));
  child.on("message", (report: Report) => {
    timer.refresh();
    if ("passed" in report) passed.push(report.passed);
    else end.resolve(report.failure);
  });
  child.send(selection);
  try {
    const failure = await end.promise;
    return { failure, passed, trace: readFileSync(path.join(folder, "trace.txt"), "utf8").split("\n") };
  } finally {
    clearTimeout(timer);
    process.off("exit", stop);
    stop();
  }
}
