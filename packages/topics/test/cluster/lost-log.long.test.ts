import { cp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { createFileDisk, recoverQuorum, zab } from "@tutti/consensus";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { ensembleProgram } from "../../src/cli/ensemble-program.ts";
import { openTopics } from "../../src/index.ts";
import { addressFormat } from "../../src/server/address-format.ts";
import { type KafkaMember, startKafkaMember } from "../../src/server/index.ts";
import { readAll } from "../read-all.ts";
import { drawServers } from "./draw-servers.ts";

test("a survivor whose log has lost its end keeps the records of its partitions, and drops no new ones", async () => {
  const root = scratchFolder();
  const servers = await drawServers(2);
  const warnings: string[] = [];
  const print = (line: string): void => void warnings.push(line);
  const open = (id: number): Promise<KafkaMember> =>
    startKafkaMember({ id, servers, directory: join(root, `${id}`), onWarning: print });
  const flags = [...servers].flatMap(([id, server]) => ["--server", `${id}=${addressFormat.format(server)}`]);
  const run = (...args: string[]): Promise<boolean> => runEnsembleCommand(ensembleProgram, [...args, ...flags], print);
  const sendTo = async (names: readonly string[], value: string): Promise<unknown[][]> => {
    await using first = await open(1);
    await using second = await open(2);
    await expect.poll(() => first.checkHealth().isHealthy && second.checkHealth().isHealthy).toBe(true);
    const found: unknown[][] = [];
    for (const name of names) {
      const topic = await first.topics.openTopic(name);
      await topic.send({ value });
      found.push((await readAll(topic)).map((record) => record.value));
    }
    await expect.poll(() => run("status")).toBe(true);
    // A server that is just getting its vote cannot be compared.
    await expect.poll(() => run("compare")).toBe(true);
    return found;
  };
  await sendTo(["orders"], "a");
  // The second start begins the second segment.
  await sendTo(["orders", "bills"], "b");
  await rm(join(root, "1/_ensemble/log-0000000002"));
  await rm(join(root, "2"), { recursive: true });
  {
    await using damaged = await open(1);
    expect(damaged.checkHealth().problem).toMatch("log-0000000002 is missing");
    await expect.poll(() => warnings.join()).toMatch("damaged: log-0000000002 is missing");
  }
  expect(await run("recover", "--confirm", "--directory", join(root, "1"))).toBe(true);
  expect(await sendTo(["orders", "bills"], "c")).toEqual([["a", "b", "c"], ["c"]]);
  expect(await sendTo(["orders"], "d")).toEqual([["a", "b", "c", "d"]]);
  expect(warnings.join()).toMatch(/bills~\d+ belongs to a topic whose entry is lost/);
});

test("no start of a single server deletes a topic that its journal has lost", async () => {
  const directory = scratchFolder();
  const create = async (name: string): Promise<void> => {
    await using topics = await openTopics({ directory, onWarning: () => undefined });
    await (await topics.openTopic(name)).send({ value: name });
  };
  await create("orders");
  await rm(join(directory, "_journal"), { recursive: true });
  await create("bills");
  await create("bills");
  const kept = (await readdir(directory, { recursive: true })).filter((name) => name.startsWith("orders"));
  expect(kept).toEqual(expect.arrayContaining([expect.stringMatching(/\.log$/), expect.stringMatching(/orphan$/)]));
});

test("an open transaction that the log has lost is aborted, so readers get past it", async () => {
  const [original, copy] = [scratchFolder(), scratchFolder()];
  const options = { id: 1, servers: await drawServers(1), onWarning: () => undefined };
  const transact = async (directory: string, value: string, beforeCommit?: () => Promise<void>): Promise<unknown[]> => {
    await using member = await startKafkaMember({ ...options, directory });
    const { topics } = member;
    const orders = await topics.openTopic("orders");
    const producer = await topics.openProducer(value);
    await producer.transact(async (transaction) => {
      await transaction.send(orders, { value });
      await beforeCommit?.();
    });
    return (await readAll(orders)).map((record) => [record.value, Number(record.offset)]);
  };
  await transact(original, "a");
  await transact(original, "b", () =>
    cp(original, copy, { recursive: true, filter: (name) => !/owner-|\.tmp$/.test(name) }),
  );
  await rm(join(copy, "_ensemble/log-0000000002"));
  await recoverQuorum({
    id: 1,
    storage: createFileDisk(join(copy, "_ensemble")),
    protocol: zab(),
    acceptsDamage: true,
  });
  expect(await transact(copy, "c")).toEqual([
    ["a", 0],
    ["c", 4],
  ]);
});
