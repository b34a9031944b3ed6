import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import path from "node:path";
import type { Project } from "./project.ts";

/** A call that needs an optional peer, as an expression. Nothing listens on its address. */
type Use = readonly [peer: string, call: string];

const address = '"127.0.0.1:1"';
const entry = (name: string): string => `(await import("@tutti/${name}"))`;
const context = `${entry("dataset")}.createContext()`;
const frame = `${context}.sparkSql\`select 1 as id\``;
const kafka = `{ servers: ${address}, topic: "t" }`;
const tableOf = (store: string, options: string): string =>
  `${context}.read.from(${entry(`connectors/${store}`)}.${store}Table({ table: "t", ${options} })).count()`;
const text = `${entry("dataset")}.t.string`;
const schema = `${entry("dataset")}.struct({ id: ${text}, name: ${text} })`;

const uses: Readonly<Record<string, readonly Use[]>> = {
  "@tutti/runtime": [
    ["@tutti/coord", `${entry("runtime/cluster")}.connectCluster(${address})`],
    ["@tutti/coord", `${entry("runtime/cluster")}.startMaster({ coord: ${address} })`],
    ["@tutti/coord", `${entry("runtime/cluster")}.startWorker({ coord: ${address} })`],
    ["@opentelemetry/api", `${entry("runtime")}.traceJobs(${entry("runtime")}.createExecutor().events)`],
  ],
  "@tutti/dataset": [
    ["apache-arrow", `${frame}.toArrow()`],
    ["avsc", `${frame}.write.avro("out")`],
    ["saxen", `(await ${frame}.write.excel("out.xlsx"), ${context}.read.excel("out.xlsx").count())`],
    ["@platformatic/kafka", `${entry("dataset/kafka")}.readKafka(${context}, ${kafka}).count()`],
    [
      "@platformatic/kafka",
      `(await ${entry("dataset/streaming")}.stream(${context}).from(${entry("dataset/kafka")}.kafkaSource(${kafka}))` +
        `.writeTo(() => {})).processAllAvailable()`,
    ],
  ],
  "@tutti/topics": [["@platformatic/kafka", `${entry("topics")}.connectTopics(${address})`]],
  "@tutti/connectors": [
    ["pg", tableOf("postgres", 'url: "postgres://127.0.0.1:1/d"')],
    ["mysql2", tableOf("mysql", 'url: "mysql://127.0.0.1:1/d"')],
    ["cassandra-driver", tableOf("cassandra", `contactPoints: [${address}], localDataCenter: "d", keyspace: "k"`)],
    ["@tutti/coord", tableOf("hbase", `zookeeper: ${address}, schema: ${schema}, key: "id", family: "d"`)],
  ],
};

/** A retry loop would take longer than this. */
const timeoutMs = 25_000;

/** Checks that each call and command that needs an optional peer fails with the command that installs it, and does not retry. */
export function checkMissingPeers(project: Project, name: string): void {
  const expectRemedy = (peers: readonly string[], command: readonly string[]): void => {
    const [program = "", ...args] = command;
    const { stderr } = spawnSync(program, args, { cwd: project.folder, encoding: "utf8", timeout: timeoutMs });
    const named = Array.from(stderr.matchAll(/npm install ([@\w/-]+)/g), (match) => match[1]);
    assert.deepEqual(named, peers, stderr);
  };
  const own = uses[name] ?? [];
  const calls = own.map(([, call]) => `try { await ${call}; } catch (error) { console.error(error.message); }`);
  project.write("missing-peers.js", [...calls, "process.exit();"].join("\n"));
  expectRemedy(
    own.map(([peer]) => peer),
    [process.execPath, "missing-peers.js"],
  );
  if (name !== "@tutti/runtime") return;
  const tutti = path.join(project.folder, "node_modules/.bin/tutti");
  for (const command of ["master", "worker", "jobs"])
    expectRemedy(["@tutti/coord"], [tutti, command, "--coord", "127.0.0.1:1"]);
}
