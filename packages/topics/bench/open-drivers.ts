import { spawn } from "node:child_process";
import path from "node:path";
import { createInterface } from "node:readline";
import { findJavaClient, findPython } from "../test/clients/find-clients.ts";

/**
 * | work | records of 100 bytes | latencies |
 * |---|---|---|
 * | `produce` | are sent as fast as possible | of each hundredth, until it is acknowledged |
 * | `send` | are sent one at a time | of each, until it is acknowledged |
 * | `consume` | are read from the beginning | of each 10,000, which is about one fetch |
 * | `deliver` | are sent one at a time | of each, until it is acknowledged and a consumer has it |
 */
export type Work = "produce" | "send" | "consume" | "deliver";

/** A process with a Kafka client. It runs one work at a time. */
export interface Driver {
  readonly name: string;
  /** Returns latencies in nanoseconds. */
  readonly run: (work: Work, server: string, topic: string, count: number) => Promise<readonly number[]>;
  readonly close: () => void;
}

/** The program reads the arguments of `run` from a line, and prints a JSON list of latencies. -1: a record was refused. */
function openDriver(name: string, command: string, args: readonly string[]): Driver {
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    name,
    run: async (work, server, topic, count) => {
      child.stdin.write(`${work} ${server} ${topic} ${count}\n`);
      const line = await lines.next();
      if (line.done === true) throw new Error(`the client ${name} has ended`);
      const latencies = JSON.parse(line.value) as readonly number[];
      if (latencies.includes(-1)) throw new Error(`${server} refused records for ${topic}`);
      return latencies;
    },
    close: () => void child.kill(),
  };
}

export function openDrivers(): readonly Driver[] {
  const python = findPython();
  const java = findJavaClient();
  if (python === undefined || "missing" in java) throw new Error("this benchmark needs Java, Maven and Python");
  return [
    openDriver("Java", "java", ["-cp", java.classPath, path.join(import.meta.dirname, "DriveJava.java")]),
    openDriver("librdkafka", python, [path.join(import.meta.dirname, "drive-librdkafka.py")]),
  ];
}
