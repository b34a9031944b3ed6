import { rm } from "node:fs/promises";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { startKafkaMember } from "../../src/server/index.ts";
import { drawServers } from "../cluster/draw-servers.ts";
import { readAll } from "../read-all.ts";

// The log of this member has lost the record b. It has adopted that record, stored c, and was killed.
test("a member replays the change adopt of release 0.1.7, and continues after its records", async () => {
  const directory = await unpackStored(new URL("0.1.7-adopt.json", import.meta.url));
  onTestFinished(() => rm(directory, { recursive: true }));
  const warnings: string[] = [];
  const onWarning = (line: string): void => void warnings.push(line);
  await using member = await startKafkaMember({ id: 1, servers: await drawServers(1), directory, onWarning });
  const orders = await member.topics.openTopic("orders");
  await orders.send({ value: "d" });
  expect((await readAll(orders)).map(({ value }) => value)).toEqual(["a", "b", "c", "d"]);
  // A member that skipped the change would have to adopt the records again.
  expect(warnings.join()).not.toContain("keeps the offsets");
});
