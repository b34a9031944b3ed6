import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { createInterface } from "node:readline";
import { fetchFromMaven } from "@tutti/testkit";
import { openedForSpark } from "../test/spark/start-spark.ts";

const version = "4.0.1";

/** GraphX in a Java process, with a graph that it has read and keeps in memory. */
export interface GraphX {
  readonly processId: number;
  /** Runs an algorithm and returns its answer as a line. */
  readonly ask: (command: string) => Promise<string>;
  readonly stop: () => Promise<void>;
}

/** Starts GraphX on a file with the source and the target of an edge on each line. */
export async function startGraphX(edgeFile: string): Promise<GraphX> {
  const fetched = fetchFromMaven(`spark-graphx-${version}`, [
    { group: "org.apache.spark", name: "spark-graphx_2.13", version },
  ]);
  const program = path.join(import.meta.dirname, "graph-on-spark.java");
  const child = spawn("java", ["-Xmx4g", ...openedForSpark, "-cp", fetched.classPath, program, edgeFile], {
    env: { ...process.env, SPARK_LOCAL_IP: "127.0.0.1" },
    stdio: ["pipe", "pipe", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (text: Buffer) => (log = (log + text.toString()).slice(-2_000)));
  const exited = once(child, "exit");
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const { value, done } = await lines.next();
    if (done === true) throw new Error(`GraphX ended: ${log}`);
    return value;
  };
  await nextLine();
  return {
    processId: child.pid ?? 0,
    async ask(command) {
      child.stdin.write(`${command}\n`);
      return await nextLine();
    },
    async stop() {
      child.stdin.end();
      await exited;
    },
  };
}
