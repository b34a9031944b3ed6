import type { ChildProcess } from "node:child_process";

const outputLengthMax = 4000;

/** Reads the piped output of a server. Returns a function that gives its end, for the message if the server fails. */
export function keepOutput(child: ChildProcess): () => string {
  let output = "";
  const append = (chunk: Buffer): void => {
    output = (output + chunk.toString("utf8")).slice(-outputLengthMax);
  };
  child.stdout?.on("data", append);
  child.stderr?.on("data", append);
  return () => output;
}
