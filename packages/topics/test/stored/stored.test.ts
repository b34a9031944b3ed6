import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { openTopics } from "../../src/index.ts";
import { readAll } from "../read-all.ts";

test("topics that release 0.1.1 stored are opened, although its process was killed in a transaction", async () => {
  const directory = await unpackStored(new URL("0.1.1.json", import.meta.url));
  const expected: unknown = JSON.parse(await readFile(path.join(directory, "expected.json"), "utf8"));
  const topics = await openTopics({ directory, onWarning: (message) => expect.fail(message) });
  const orders = await topics.openTopic("orders");
  const latest = await topics.openTopic("latest");
  const found = [...(await readAll(orders)), ...(await readAll(latest))].map(
    ({ topic, partition, offset, timestampMs, key, value, headers }) => ({
      topic,
      partition,
      offset: Number(offset),
      timestampMs,
      key,
      value,
      headers: Object.fromEntries(
        Object.entries(headers).map(([name, value]) => [name, Buffer.from(value).toString()]),
      ),
    }),
  );
  expect(found).toEqual(expected);
  // The group continues after the offset of its transaction.
  const consumer = orders.consume({ group: "billing" });
  const offsets: bigint[] = [];
  for await (const { partition, offset } of consumer) {
    if (partition === 1) offsets.push(offset);
    if (partition === 1) break;
  }
  expect(offsets).toEqual([3n]);
  // The next producer ends the transaction that was open.
  await topics.openProducer("billing");
  await orders.send({ value: "after", partition: 0 });
  expect((await readAll(orders, { partition: 0 })).at(-1)?.value).toBe("after");
  await topics.close();
  await rm(directory, { recursive: true });
});

test("the empty file orphan of release 0.1.7 keeps a folder that would count as a deleted topic", async () => {
  const directory = await unpackStored(new URL("0.1.1.json", import.meta.url));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const name of ["lost~0", "deleted~0"]) await mkdir(path.join(directory, name));
  await writeFile(path.join(directory, "lost~0/orphan"), "");
  await (await openTopics({ directory })).close();
  const names = await readdir(directory);
  expect(names).toContain("lost~0");
  expect(names).not.toContain("deleted~0");
});
