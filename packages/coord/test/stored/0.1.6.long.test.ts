import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { createCounter, createQueue, withLock } from "../../src/recipes/index.ts";

describe.each(["0.1.6.json", "0.1.10-as-0.1.6.json"])("%s", (sample) => {
  let stored: string;
  beforeAll(async () => {
    stored = await unpackStored(new URL(sample, import.meta.url));
  });
  afterAll(() => rm(stored, { recursive: true }));

  test("a shared directory keeps its nodes, and frees the lock and the item of its killed host", async () => {
    const tokens = JSON.parse(await readFile(path.join(stored, "facts.json"), "utf8")) as { host: string };
    await using session = await connect({ directory: path.join(stored, "host") });
    expect(await withLock(session, "nightly import", (lease) => lease.fencingToken)).toBeGreaterThan(
      BigInt(tokens.host),
    );
    expect(text.decode((await createQueue(session, "/jobs").take()).data)).toBe("taken");
    expect(await session.getAs("/config/größe", text)).toBe("42");
  });

  test("the names of locks have the nodes that the release gave them", async () => {
    await using session = await connect({ directory: path.join(stored, "locks") });
    const held = [
      "migration",
      "nightly import",
      "",
      ".hidden",
      "a/b%0041",
      "größe 😀\ud800",
      "x".repeat(300),
      "/locks/report",
    ];
    const free = [`${"x".repeat(299)}y`, "a/bA"];
    for (const shared of [false, true]) {
      const taken: string[] = [];
      for (const name of [...held, "readers", ...free])
        await withLock(session, name, () => taken.push(name), { skipIfBusy: true, shared });
      expect(taken).toEqual(shared ? ["readers", ...free] : free);
    }
    expect(await createCounter(session, "/runs").get()).toBe(20n);
  });
});
