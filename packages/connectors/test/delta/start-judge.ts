import { spawn } from "node:child_process";
import path from "node:path";
import { createInterface } from "node:readline";
import type { Context } from "@tutti/dataset";
import { fetchFromPypi, type Tally } from "@tutti/testkit";

/** Runs a program of Python with the functions of judge.py and these variables. Returns its variable `result`. */
export type Judge = <Result = unknown>(program: string, variables?: object) => Promise<Result>;

/** The tools of the checks of the suite. */
export interface DeltaTrial {
  readonly tutti: Context;
  readonly check: Tally["check"];
  readonly python: Judge;
  readonly seed: number;
  /** Returns the path of a directory that does not exist yet. */
  readonly newPath: () => string;
}

export function startJudge(
  interpreter: string = deltalakePython(),
  functions: string = path.join(import.meta.dirname, "judge.py"),
): { readonly python: Judge; readonly processId: number; readonly close: () => void } {
  const child = spawn(interpreter, [path.join(import.meta.dirname, "../interop/run_programs.py"), functions], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    async python<Result>(program: string, variables = {}) {
      const indent = /^\n( *)/.exec(program)?.[1] ?? "";
      child.stdin.write(`${JSON.stringify([program.replaceAll(`\n${indent}`, "\n"), variables])}\n`);
      const line = (await lines.next()).value as string | undefined;
      const { result, error } = JSON.parse(line ?? '{"error": "Python has ended"}') as {
        result: Result;
        error?: string;
      };
      if (error !== undefined) throw new Error(error);
      return result;
    },
    processId: child.pid ?? 0,
    close: () => void child.stdin.end(),
  };
}

/** Returns a Python that has `deltalake`. */
export function deltalakePython(): string {
  return fetchFromPypi("deltalake", ["deltalake==1.7.0", "pyarrow==27.0.0", "pyroaring==1.0.3"]);
}
