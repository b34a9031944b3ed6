import { describe, expect, test } from "vitest";
import type { Session } from "../../src/index.ts";
import * as recipes from "../../src/recipes/index.ts";
import { openScriptedWorld } from "../client/scripted-link.ts";

const rawBytes = { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes };

/** Each call writes one child of `/a/entries`. */
const writes: Record<string, (session: Session, data: Uint8Array) => Promise<unknown>> = {
  "create with parents": (session, data) => session.create("/a/entries/b", data, { parents: true }),
  "a protected create": (session, data) => session.create("/a/entries/b", data, { isProtected: true }),
  create: (session, data) => session.create("/a/entries/b", data),
  createOrSet: (session, data) => session.createOrSet("/a/entries/b", data),
  async "a step of a transaction"(session, data) {
    const transaction = session.transaction().create("/a/entries/b").set("/a/entries/b", data);
    await session.sync();
    return await transaction.commit();
  },
  "a persistent node": (session, data) => recipes.createPersistentNode(session, "/a/entries/b", data).ready,
  "set of a persistent node": (session, data) => recipes.createPersistentNode(session, "/a/entries/b", "").set(data),
  "a shared value": (session, data) => recipes.createSharedValue(session, "/a/entries/b", rawBytes).set(data),
  "a queue": (session, data) => recipes.createQueue(session, "/a").put(data),
  "a delay queue": (session, data) => recipes.createDelayQueue(session, "/a").put(data),
};

describe.each(Object.entries(writes))("%s", (name, write) => {
  const situations = ["connected", "reconnecting", ...(/parents|queue/.test(name) ? ["missing its parent"] : [])];
  if (/protected|queue/.test(name)) situations.push("losing its request");

  test.each(situations)("stores the bytes that its buffer had at the call, while %s", async (situation) => {
    const { session, other, link, advance } = await openScriptedWorld();
    if (situation !== "missing its parent") await other.ensurePath("/a/entries");
    if (situation === "reconnecting") link.reconnect();
    if (situation === "losing its request") link.on("create2", "lost request");
    const buffer = Buffer.from("right");
    const writing = write(session, buffer);
    buffer.write("wrong");
    await advance(10);
    await writing;
    const [child] = await other.children("/a/entries");
    expect(Buffer.from((await other.get(`/a/entries/${child}`)).data).toString()).toBe("right");
  });
});
