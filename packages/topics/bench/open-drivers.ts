import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { findJavaClient } from "../test/clients/find-clients.ts";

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

/** Compiles the program for the librdkafka that `pkg-config` finds. Returns its path. */
function buildLibrdkafkaDriver(): string {
  if (spawnSync("pkg-config", ["--atleast-version=2.2", "rdkafka"]).status !== 0) {
    throw new Error("this benchmark needs a C compiler, and librdkafka 2.2 or later where pkg-config finds it");
  }
  const folderOf = (name: string): string =>
    execFileSync("pkg-config", [`--variable=${name}`, "rdkafka"], { encoding: "utf8" }).trim();
  const library = [`-I${folderOf("includedir")}`, `-L${folderOf("libdir")}`, `-Wl,-rpath,${folderOf("libdir")}`];
  const source = path.join(import.meta.dirname, "drive-librdkafka.c");
  const program = path.join(import.meta.dirname, "../../../node_modules/.cache/drive-librdkafka");
  mkdirSync(path.dirname(program), { recursive: true });
  execFileSync("cc", ["-O2", "-Wall", source, "-o", program, ...library, "-lrdkafka"]);
  return program;
}

export function openDrivers(): readonly Driver[] {
  const librdkafka = buildLibrdkafkaDriver();
  const java = findJavaClient();
  return [
    openDriver("Java", "java", ["-cp", java.classPath, path.join(import.meta.dirname, "DriveJava.java")]),
    openDriver("librdkafka", librdkafka, []),
  ];
}
