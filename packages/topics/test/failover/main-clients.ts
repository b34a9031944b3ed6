// Commits transactions with librdkafka and the Java client on three servers, and kills the leader meanwhile:
// `npm run test:stress -- kafka-failover`.
import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createTally } from "@tutti/testkit";
import { findClient, type ForeignClient } from "../clients/find-clients.ts";
import { RealServers } from "./real-servers.ts";

const seconds = 8;
const kills = 3;

/** Programs that send pairs of records in transactions, with the name of their client. */
const programs = [
  ["librdkafka", "pairs.py"],
  ["java", "Pairs.java"],
] as const;

/** Kills leaders while a client of others commits transactions. Each of them must be there as a whole, and once. */
async function killUnder({ name, command, args }: ForeignClient, program: string): Promise<string> {
  const servers = await RealServers.open();
  try {
    const given = [...args.slice(0, -1), fileURLToPath(new URL(program, import.meta.url))];
    const client = spawn(command, [...given, servers.brokers.join(","), name, String(seconds)], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    const exited = once(client, "exit");
    const lines: string[] = [];
    const output = createInterface({ input: client.stdout }).on("line", (line) => lines.push(line));
    await Promise.race([once(output, "line"), exited]);
    for (let kill = 0; kill < kills && client.exitCode === null; kill += 1) {
      await delay((1000 * seconds) / (kills + 2));
      const leader = await servers.leader(`${name}-left`);
      await servers.kill(leader);
      await servers.start(leader);
    }
    await exited;
    const [committed = [], left, right] = lines.slice(1).map((line) => line.split(" ").slice(1));
    assert.equal(client.exitCode, 0, `${name} has failed`);
    assert.ok(committed.length > 0, `${name} committed no transaction`);
    assert.deepEqual(left, right, `${name}: a transaction is half there`);
    assert.equal(new Set(left).size, left?.length, `${name}: a transaction is there twice`);
    const stored = new Set(left);
    assert.deepEqual(
      committed.filter((value) => !stored.has(value)),
      [],
      `${name}: transactions are lost`,
    );
    return `${name}: ${committed.length} transactions while ${kills} leaders were killed, none lost or doubled`;
  } finally {
    await servers.close();
  }
}

const tally = createTally();
for (const [name, program] of programs) {
  await tally.check(name, async () => console.log(await killUnder(findClient(name), program)));
}
process.exit(tally.finish());
