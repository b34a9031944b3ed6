import path from "node:path";
import { fetchFromMaven, fetchFromPypi, type Fetched } from "@tutti/testkit";

/** A program that uses a server with a client of others. The server and a prefix for names follow its arguments. */
export interface ForeignClient {
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
}

export const clientNames = ["kafkajs", "platformatic", "librdkafka", "kafka-python", "java", "spark"] as const;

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

function findPython(): string {
  return fetchFromPypi("kafka-for-python", ["confluent-kafka==2.16.2", "kafka-python==3.0.13"]);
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
    case "java": {
      const options = ["-XX:TieredStopAtLevel=1", "-cp", findJavaClient().classPath];
      return { name, command: "java", args: [...options, program("Client.java")] };
    }
    case "spark":
      return { name, command: "java", args: [...sparkOptions(), program("Spark.java")] };
  }
}
