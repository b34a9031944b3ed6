import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { keepOutput } from "@tutti/testkit";

/** A Python program that answers each line of JSON with a line of JSON. */
export interface PythonProcess<H> {
  /** The program's first line. */
  readonly hello: H;
  readonly ask: <A>(question: unknown) => Promise<A>;
  readonly close: () => void;
}

/** Starts a program. Default: with the Python of PEERS_PYTHON, or python3. */
export async function startPython<H>(
  script: string,
  args: readonly string[],
  python: string = process.env["PEERS_PYTHON"] ?? "python3",
): Promise<PythonProcess<H>> {
  const child = spawn(python, [script, ...args], { stdio: "pipe" });
  const output = keepOutput(child);
  const failed = new Promise<never>((_, reject) => child.once("error", reject));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const answer = async <A>(): Promise<A> => {
    const { value, done } = await Promise.race([lines.next(), failed]);
    if (done === true) throw new Error(`${[script, ...args].join(" ")} ended:\n${output()}`);
    return JSON.parse(value) as A;
  };
  return {
    hello: await answer<H>(),
    async ask<A>(question: unknown) {
      child.stdin.write(`${JSON.stringify(question)}\n`);
      return await answer<A>();
    },
    close: () => child.stdin.end(),
  };
}
