import { readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { startEnsemble } from "../../src/server/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.1.7-damaged.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));
const at = (name: string): string => path.join(stored, name);

test.each(["zab", "paxos"] as const)(
  "a damaged member of release 0.1.7 learns the tree again on %s",
  async (protocol) => {
    const marks = () => readdirSync(at(`damaged-${protocol}/1`)).filter((name) => /^(damage$|unused-)/.test(name));
    expect(marks()).not.toEqual([]);
    await using ensemble = await startEnsemble({ dataDir: at(`damaged-${protocol}`), protocol });
    await expect.poll(marks).toEqual([]);
    await using session = await connect(ensemble.servers[0]!.connectString);
    await session.sync();
    expect(await session.getAs("/last", text)).toBe("last write");
  },
);
