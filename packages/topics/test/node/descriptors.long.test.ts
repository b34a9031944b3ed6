import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";

const sourceOf = (path: string): string => JSON.stringify(new URL(`../../src/${path}`, import.meta.url));

/** Runs a program that may open 128 files, and returns its output. `exhaust` returns a function that frees them. */
async function runLimited(program: string): Promise<string> {
  const exhaust = `import { closeSync, openSync } from "node:fs";
function exhaust() {
  const taken = [];
  try { for (;;) taken.push(openSync("/dev/null")); } catch {}
  return () => taken.splice(0).forEach((one) => closeSync(one));
}
const shortage = Promise.withResolvers();
const quiet = () => undefined;
const logger = { debug: quiet, info: quiet, error: quiet, warn: (line) => /no file descriptor/.test(line) && shortage.resolve() };
`;
  const node = [process.execPath, "--conditions=@tutti/source", "--input-type=module", "-e", exhaust + program];
  const args = ["-c", 'ulimit -n 128 && exec "$@"', "sh", ...node, scratchFolder()];
  return (await promisify(execFile)("sh", args, { timeout: 60_000 })).stdout.trim();
}

test.each([
  ["a new segment", 'Promise.all([1, 2, 3].map(() => topic.send({ value: "x".repeat(600_000) })))', 4],
  ["a new topic", 'topics.openTopic("b").then((other) => other.send({ value: "x" }))', 1],
])("%s waits for a file descriptor, and nothing is lost", async (_, call, count) => {
  const output = await runLimited(`import { openTopics } from ${sourceOf("index.ts")};
const topics = await openTopics({ directory: process.argv[1], logger });
const topic = await topics.openTopic("a", { settings: { "segment.bytes": 1048576 } });
await topic.send({ value: "x" });
void shortage.promise.then(exhaust());
await ${call};
await shortage.promise;
console.log((await Array.fromAsync(topic.read())).length);
await topics.close();`);
  expect(output).toBe(String(count));
});

test.each([
  ["a new topic", 'topics.openTopic("b")'],
  [
    "a handler",
    'new Promise((_, reject) => topic.consume({ group: "g", from: "start" }, () => topics.openTopic("b").catch(reject)))',
  ],
])("close ends the wait of %s for a file descriptor", async (_, call) => {
  const output = await runLimited(`import { openTopics } from ${sourceOf("index.ts")};
const topics = await openTopics({ directory: process.argv[1], logger });
const topic = await topics.openTopic("a", { settings: { "segment.bytes": 1048576 } });
await topic.send({ value: "x" });
const free = exhaust();
const waiting = ${call}.catch((error) => error);
await shortage.promise;
await topics.close();
free();
console.log((await waiting)?.code);`);
  expect(output).toBe("storage-failed");
});

test.runIf(process.platform === "linux")("a server accepts only connections that leave it descriptors", async () => {
  const output = await runLimited(`import { spawn } from "node:child_process";
import { startKafkaServer } from ${sourceOf("server/index.ts")};
const rejected = Promise.withResolvers();
const server = await startKafkaServer({ port: 0, logger: { ...logger, warn: rejected.resolve } });
const dial = \`for (let n = 0; n < 100; n += 1) require("net").connect(\${server.port}, "127.0.0.1").on("error", () => 0)\`;
const clients = spawn(process.execPath, ["-e", dial], { stdio: "ignore" });
console.log(await rejected.promise);
clients.kill();
await server.close();`);
  expect(output).toMatch(/32 connections are open.*ulimit -n/);
});
