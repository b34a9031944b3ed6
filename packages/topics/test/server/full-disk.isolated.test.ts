import { readdir } from "node:fs/promises";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { freePorts } from "@tutti/testkit";
import type { SyncFaults } from "@tutti/testkit/failing-syncs";
import { afterEach, expect, test, vi } from "vitest";
import { ensembleProgram } from "../../src/cli/ensemble-program.ts";
import { startKafkaMember } from "../../src/server/start-kafka-member.ts";
import { startKafkaServer } from "../../src/server/start-kafka-server.ts";
import { valuesOf } from "../read-all.ts";
import { scratchDirectory } from "../scratch-directory.ts";

const faults = vi.hoisted((): SyncFaults => ({ pattern: undefined, count: 0 }));
vi.mock("node:fs", async (load) =>
  (await import("@tutti/testkit/failing-syncs")).withFailingSyncs(await load(), faults),
);
afterEach(() => void Object.assign(faults, { pattern: undefined, count: 0 }));
const onLinux = test.runIf(process.platform === "linux");
const patience = { timeout: 60_000 };

const onWarning = (): void => undefined;

onLinux("a single server rejects records whose sync finds the disk full, and takes later ones", async () => {
  await using scratch = await scratchDirectory();
  const options = { directory: scratch.at("data"), durability: "disk", onWarning } as const;
  await using server = await startKafkaServer(options);
  const topic = await server.topics.openTopic("t");
  await topic.send({ value: "before" });
  faults.pattern = /\.log$/;
  await expect(topic.send({ value: "lost" })).rejects.toThrow("ENOSPC");
  await expect.poll(() => faults.count, patience).toBeGreaterThan(1);
  expect(server.checkHealth().isHealthy).toBe(false);
  faults.pattern = undefined;
  await expect.poll(() => server.checkHealth().isHealthy, patience).toBe(true);
  await topic.send({ value: "after" });
  await server.close();
  await using again = await startKafkaServer(options);
  expect(await valuesOf(await again.topics.openTopic("t"))).toEqual(["before", "after"]);
});

onLinux.each([
  ["its log", /log-\d+$/],
  ["a partition", /\.log$/],
  ["an index", /\.index/],
])("a member keeps each record once when the sync of %s finds the disk full", async (_, pattern) => {
  await using scratch = await scratchDirectory();
  const [port = 0, clientPort = 0] = await freePorts(2);
  const servers = new Map([[1, { host: "127.0.0.1", port, clientPort }]]);
  await using member = await startKafkaMember({ id: 1, servers, directory: scratch.at("data"), onWarning });
  const topic = await member.topics.openTopic("t", { settings: { "segment.bytes": String(2 ** 20) } });
  const values = ["a", "b", "c"].map((letter) => letter.repeat(600_000));
  await topic.send({ value: values[0] ?? "" });
  faults.pattern = pattern;
  const sending = topic.send({ value: values[1] ?? "" });
  await expect.poll(() => faults.count, patience).toBeGreaterThan(1);
  faults.pattern = undefined;
  await sending;
  await topic.send({ value: values[2] ?? "" });
  expect((await valuesOf(topic)).map((value) => values.indexOf(String(value)))).toEqual([0, 1, 2]);
  await expect.poll(() => member.checkHealth().isHealthy, patience).toBe(true);
});

onLinux("a member whose disk becomes full while it closes does not wait for space", async () => {
  await using scratch = await scratchDirectory();
  const [port = 0, clientPort = 0] = await freePorts(2);
  const servers = new Map([[1, { host: "127.0.0.1", port, clientPort }]]);
  const member = await startKafkaMember({ id: 1, servers, directory: scratch.at("data"), onWarning });
  const topic = await member.topics.openTopic("t");
  await topic.send({ value: "before" });
  faults.pattern = /log-\d+$/;
  await Promise.all([expect(topic.send({ value: "lost" })).rejects.toMatchObject({ code: "closed" }), member.close()]);
});

onLinux("recover on a full disk names the directory, leaves no partial copy, and can be repeated", async () => {
  await using scratch = await scratchDirectory();
  const [port = 0, clientPort = 0] = await freePorts(2);
  const directory = scratch.at("data");
  const servers = new Map([[1, { host: "127.0.0.1", port, clientPort }]]);
  await using member = await startKafkaMember({ id: 1, servers, directory, onWarning });
  await member.topics.openTopic("t");
  await member.close();
  const args = ["recover", "--confirm", "--directory", directory, "--server", `1=127.0.0.1:${clientPort}:${port}`];
  faults.pattern = /before-recovery/;
  await expect(runEnsembleCommand(ensembleProgram, args, onWarning)).rejects.toThrow(`${directory} is full; free`);
  expect((await readdir(directory, { recursive: true })).join()).not.toMatch("before-recovery");
  faults.pattern = undefined;
  expect(await runEnsembleCommand(ensembleProgram, args, onWarning)).toBe(true);
});
