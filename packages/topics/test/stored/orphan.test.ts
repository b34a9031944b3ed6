import { globSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openTopics } from "../../src/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.7-orphan.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));
const at = (name: string): string => path.join(stored, name);

test("a folder that release 0.1.7 has marked as an orphan keeps its records", async () => {
  await using topics = await openTopics({ directory: at("orphan"), onWarning: () => undefined });
  await topics.openTopic("more");
  const logs = globSync(at("orphan/orders*/*/*.log"));
  expect(logs.some((file) => readFileSync(file).includes("one of orders"))).toBe(true);
});
