import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fetchFromMaven, type Benchmark } from "@tutti/testkit";
import { connectTopics, type PortableTopics } from "@tutti/topics";
import { startApache } from "../../topics/bench/measured-servers.ts";

const version = "4.4.0";
/** One record each millisecond. */
const recordCount = 8000;
/** A program that has not started by then has failed. */
const runMsMax = 120_000;

/** `npm run bench -- latency`: from sending a record to reading its committed copy in another topic, on one broker of Apache Kafka. */
export const benchmark: Benchmark = {
  name: "latency",
  async open() {
    const { classPath } = fetchFromMaven(`kafka-streams-${version}`, [
      { group: "org.apache.kafka", name: "kafka-streams", version },
    ]);
    const directory = await mkdtemp(path.join(tmpdir(), "tutti-latency-"));
    const kafka = await startApache();
    const topics = await connectTopics(kafka.servers);
    const start = async (name: string, [program = "", ...options]: readonly string[]) => {
      const measure = await openLoad(topics, name);
      const args = [...options, kafka.servers, `${name}-in`, `${name}-out`, path.join(directory, name)];
      return { measure, child: spawn(program, args, { stdio: ["ignore", "ignore", "inherit"] }) };
    };
    const beside = (file: string): string => path.join(import.meta.dirname, file);
    const ours = await start("tutti", [process.execPath, "--conditions=@tutti/source", beside("topic-relay.ts")]);
    const theirs = await start("java", ["java", "-cp", classPath, beside("TopicRelay.java")]);
    let p99Ms = 0;
    const run = async ({ measure }: typeof ours): Promise<number> => {
      const latenciesMs = (await measure()).toSorted((a, b) => a - b);
      p99Ms = latenciesMs[Math.floor(0.99 * latenciesMs.length)] as number;
      return latenciesMs.length;
    };
    return {
      cases: [
        {
          name: "p99 latency from topic to topic at 1,000 records a second, exactly once",
          unit: "runs",
          unitCount: 1,
          reference: `Kafka Streams ${version} with exactly_once_v2`,
          targetRatioMax: 0.5,
          runOurs: () => run(ours),
          runReference: () => run(theirs),
          lastTimeMs: () => p99Ms,
        },
      ],
      processIds: [ours.child.pid ?? 0, theirs.child.pid ?? 0],
      async close() {
        for (const { child } of [ours, theirs]) if (child.kill("SIGKILL")) await once(child, "exit");
        await topics.close();
        await kafka.stop();
        await rm(directory, { recursive: true });
      },
    };
  },
};

/** Creates both topics of a program. Returns the function that sends records and returns their latencies. */
async function openLoad(topics: PortableTopics, name: string): Promise<() => Promise<number[]>> {
  const input = await topics.openTopic(`${name}-in`);
  const output = await topics.openTopic(`${name}-out`);
  const copies = output.consume({ group: name, from: "start" })[Symbol.asyncIterator]();
  const send = async (): Promise<void> => {
    const sending: Promise<unknown>[] = [];
    // Each record has the time at which it was due, so that a late sender hides no delay.
    for (let sent = 0, startMs = performance.now(); sent < recordCount; await delay(1)) {
      const length = Math.min(recordCount, Math.floor(performance.now() - startMs)) - sent;
      if (length > 0)
        sending.push(input.sendAll(Array.from({ length }, () => ({ value: String(startMs + (sent += 1)) }))));
    }
    await Promise.all(sending);
  };
  const receive = async (): Promise<number[]> => {
    const latenciesMs: number[] = [];
    while (latenciesMs.length < recordCount) {
      const next = await copies.next();
      if (next.done === true) throw new Error("the consumer has ended");
      latenciesMs.push(performance.now() - Number(next.value.value));
    }
    return latenciesMs;
  };
  return async () => {
    const timer = setTimeout(() => void copies.return?.(), runMsMax);
    return (await Promise.all([receive().finally(() => clearTimeout(timer)), send()]))[0];
  };
}
