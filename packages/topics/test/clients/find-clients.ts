import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { fetchFromMaven } from "@tutti/testkit";

/** A program that uses a server with a client of others. The server and a prefix for names follow its arguments. */
export interface ForeignClient {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

const packages = ["confluent-kafka==2.16.2", "kafka-python==3.0.13"];
const virtual = fileURLToPath(new URL("../../../../node_modules/.cache/kafka-for-python", import.meta.url));
const installMsMax = 180_000;

/** Returns a Python with both clients. Installs them from PyPI if needed. */
function findPython(): string | undefined {
  const python = path.join(virtual, "bin/python");
  const isUsable = (): boolean => spawnSync(python, ["-c", "import confluent_kafka, kafka"]).status === 0;
  if (existsSync(virtual) && isUsable()) return python;
  rmSync(virtual, { recursive: true, force: true });
  spawnSync("python3", ["-m", "venv", virtual], { stdio: "ignore" });
  spawnSync(python, ["-m", "pip", "install", "--quiet", ...packages], { stdio: "ignore", timeout: installMsMax });
  return isUsable() ? python : undefined;
}

/** Returns the class path of Apache's Java client. Fetches it from Maven if needed. */
export function findJavaClient(): ReturnType<typeof fetchFromMaven> {
  const version = "4.4.0";
  return fetchFromMaven(`kafka-clients-${version}`, [
    { group: "org.apache.kafka", name: "kafka-clients", version },
    { group: "org.slf4j", name: "slf4j-nop", version: "1.7.36" },
  ]);
}

/** Packages that Spark's own launcher opens for it. */
const openedPackages = [
  ...["lang", "lang.invoke", "lang.reflect", "io", "net", "nio", "util", "util.concurrent"].map(
    (name) => `java.${name}`,
  ),
  ...["java.util.concurrent.atomic", "sun.nio.ch", "sun.nio.cs", "sun.security.action", "sun.util.calendar"],
];

/** Finds Spark with its Kafka connector: 300 MB, so only on demand. */
export function findSpark(folder: string): ForeignClient | { readonly missing: string } {
  const version = "4.3.0";
  const fetched = fetchFromMaven(`spark-kafka-${version}`, [
    { group: "org.apache.spark", name: "spark-sql_2.13", version, without: ["org.rocksdb:rocksdbjni"] },
    { group: "org.apache.spark", name: "spark-sql-kafka-0-10_2.13", version },
  ]);
  if ("missing" in fetched) return fetched;
  const opened = openedPackages.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);
  const options = ["-Xmx1g", "-XX:TieredStopAtLevel=1", "-Djdk.reflect.useDirectMethodHandle=false", ...opened];
  return {
    name: "spark",
    command: "java",
    args: [...options, "-cp", fetched.classPath, path.join(folder, "Spark.java")],
  };
}

/** Finds the clients, or the reason why one of them is missing. `folder` has the programs. */
export function findClients(
  folder: string,
): { readonly found: readonly ForeignClient[] } | { readonly missing: string } {
  const python = findPython();
  if (python === undefined) return { missing: "Python cannot install confluent-kafka and kafka-python" };
  const java = findJavaClient();
  if ("missing" in java) return java;
  const place = (name: string): string => path.join(folder, name);
  return {
    found: [
      { name: "kafkajs", command: process.execPath, args: [place("kafkajs.ts")] },
      { name: "platformatic", command: process.execPath, args: [place("platformatic.ts")] },
      { name: "librdkafka", command: python, args: [place("librdkafka.py")] },
      { name: "kafka-python", command: python, args: [place("kafka-python.py")] },
      { name: "java", command: "java", args: ["-XX:TieredStopAtLevel=1", "-cp", java.classPath, place("Client.java")] },
    ],
  };
}
