import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { cachedDirectory, fetchFromMaven, fetchFromNpm, fetchFromPypi, type Fetched, runTool } from "@tutti/testkit";

/** A program that uses a server with a client of others. The server and a prefix for names follow its arguments. */
export interface ForeignClient {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

export const clientNames = [
  "kafkajs",
  "platformatic",
  "librdkafka",
  "kafka-python",
  "java",
  "spark",
  // With `group.protocol=consumer`.
  "java-consumer",
  "librdkafka-consumer",
  // Older clients, which use other versions of requests.
  "platformatic-2.7",
  "librdkafka-2.6",
  "sarama-2.8",
  "sarama-3.6",
] as const;

/** Returns the class path of Apache's Java client. Fetches it from Maven if needed. */
export function findJavaClient(): Fetched {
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

/** Returns the options of Java for Spark with its Kafka connector. Fetches 300 MB from Maven if needed. */
function sparkOptions(): readonly string[] {
  const version = "4.3.0";
  const fetched = fetchFromMaven(`spark-kafka-${version}`, [
    { group: "org.apache.spark", name: "spark-sql_2.13", version, without: ["org.rocksdb:rocksdbjni"] },
    { group: "org.apache.spark", name: "spark-sql-kafka-0-10_2.13", version },
  ]);
  const opened = openedPackages.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`);
  const options = ["-Xmx1g", "-XX:TieredStopAtLevel=1", "-Djdk.reflect.useDirectMethodHandle=false", ...opened];
  return [...options, "-cp", fetched.classPath];
}

export function findOldLibrdkafka(): string {
  return fetchFromPypi("librdkafka-2.6", ["confluent-kafka==2.6.1"]);
}

export function findPython(): string {
  return fetchFromPypi("kafka-for-python", ["confluent-kafka==2.16.2", "kafka-python==3.0.13"]);
}

const installMsMax = 600_000;

/** Returns the executable of a Go program that uses Sarama 1.43. Builds it if needed. */
function buildWithSarama(source: string): string {
  const module = "module client\n\ngo 1.19\n\nrequire github.com/IBM/sarama v1.43.3\n";
  const program = readFileSync(source, "utf8");
  const fill = (cwd: string): void => {
    writeFileSync(path.join(cwd, "go.mod"), module);
    writeFileSync(path.join(cwd, "main.go"), program);
    runTool(["go", "build", "-mod=mod", "-buildvcs=false", "-o", "client"], { cwd, timeout: installMsMax });
  };
  return path.join(cachedDirectory("sarama", { contents: module + program, fill }), "client");
}

/** Returns the program of a client. Installs the client if needed. */
export function findClient(name: (typeof clientNames)[number]): ForeignClient {
  const program = (file: string): string => path.join(import.meta.dirname, file);
  switch (name) {
    case "kafkajs":
    case "platformatic":
      return { name, command: process.execPath, args: [program(`${name}.ts`)] };
    case "librdkafka":
    case "kafka-python":
      return { name, command: findPython(), args: [program(`${name}.py`)] };
    case "platformatic-2.7":
      return {
        name,
        command: process.execPath,
        args: [program("platformatic.ts"), fetchFromNpm("@platformatic/kafka", "2.7.0")],
      };
    case "librdkafka-2.6":
      return { name, command: findOldLibrdkafka(), args: [program("librdkafka.py")] };
    case "sarama-2.8":
    case "sarama-3.6":
      return { name, command: buildWithSarama(program("sarama.go")), args: [`${name.slice("sarama-".length)}.0`] };
    case "librdkafka-consumer":
      return { name, command: findPython(), args: [program("consumer-protocol.py")] };
    case "java":
    case "java-consumer": {
      const options = ["-XX:TieredStopAtLevel=1", "-cp", findJavaClient().classPath];
      return {
        name,
        command: "java",
        args: [...options, program(name === "java" ? "Client.java" : "ConsumerProtocol.java")],
      };
    }
    case "spark":
      return { name, command: "java", args: [...sparkOptions(), program("Spark.java")] };
  }
}
