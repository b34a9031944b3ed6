import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { codeOf, collect } from "../../recipes/world.ts";
import { openGatedSession } from "../gated-session.ts";
import { openScriptedWorld } from "../scripted-link.ts";

test("an aborted loop gets the changes that were queued, and no later ones", async () => {
  const { session } = await openGatedSession();
  const stop = new AbortController();
  const changes = session.watch("/app", { initial: true, signal: stop.signal })[Symbol.asyncIterator]();
  await changes.next();
  await session.create("/app");
  stop.abort();
  await session.set("/app", "late");
  expect((await changes.next()).value).toEqual({ type: "created", path: "/app" });
  expect(await codeOf(changes.next())).toBe("aborted");
});

test.each([
  [2, ["created", "deleted"]],
  [1, ["resync"]],
])("with bufferMax: %i, a slow reader of two changes gets %j, and close ends the loop", async (bufferMax, types) => {
  const { session } = await openScriptedWorld({ renew: true });
  const seen: string[] = [];
  for await (const { type } of session.watch("/a", { initial: true, bufferMax })) {
    if (seen.push(type) > 1) continue;
    await session.transaction().create("/a").delete("/a").commit();
    await session.close();
  }
  expect(seen.slice(1)).toEqual(types);
});

test("a watch reports the end of its session with a remedy", async () => {
  const { session, link, stateOf } = await openScriptedWorld();
  await session.create("/own", "", { mode: "ephemeral" });
  const changes = collect(session.watch("/a"));
  expect(await stateOf(changes)).toBe("pending");
  link.reconnect("expiring");
  await expect(changes).rejects.toMatchObject({
    code: "session-expired",
    path: "/a",
    message: expect.stringContaining("renew: true") as unknown,
  });
});

test.each([false, true])(
  "an emulated watch with recursive: %s reports what a real one does, and leaves nothing",
  async (recursive) => {
    const { session, other, link, settle, resources } = await openScriptedWorld();
    await other.ensurePath("/t/old");
    const before = await resources();
    link.on("addWatch", "unimplemented");
    const stop = new AbortController();
    const seen: string[][] = [[], [], []];
    const loops = [];
    for (const [index, watcher] of [other, session, session].entries()) {
      const follow = async (): Promise<void> => {
        for await (const { type, path } of watcher.watch("/t", { recursive, signal: stop.signal }))
          seen[index]!.push(`${type} ${path}`);
      };
      loops.push(codeOf(follow()));
      await settle();
    }
    const steps = [
      () => other.set("/t", ""),
      () => other.set("/t/old", ""),
      () => other.create("/t/old/a"),
      () => other.delete("/t/old/a"),
      () => other.delete("/t/old"),
      () => other.delete("/t"),
      () => other.create("/t"),
      () => other.transaction().set("/t", "").delete("/t").create("/t").commit(),
      () => other.create("/t/new"),
    ];
    for (const step of steps) await step().then(settle);
    stop.abort();
    expect(await Promise.all(loops)).toEqual(["aborted", "aborted", "aborted"]);
    expect(seen[0]).toHaveLength(recursive ? 11 : 8);
    expect([seen[1], seen[2], link.count("addWatch"), await resources()]).toEqual([seen[0], seen[0], 1, before]);
  },
);

test.each([
  ["getChildren2 /t", "noAuth", "no-auth", 0],
  ["getChildren2 /t/a", "noAuth", "pending", 1],
  ["getChildren2 /t/a/b", "noAuth", "pending", 0],
  ["getChildren2 /t/a", "noNode", "pending", 0],
  ["getChildren2 /t/a", "quotaExceeded", "quota-exceeded", 0],
  ["exists /t/new", "quotaExceeded", "quota-exceeded", 0],
] as const)("an emulated watch whose %s meets %s is then %s", async (request, fault, state, warningCount) => {
  const { session, other, link, stateOf, resources } = await openScriptedWorld();
  await other.ensurePath("/t/a/b");
  const before = await resources();
  link.on("addWatch", "unimplemented");
  link.on(request, fault);
  const stop = new AbortController();
  const warnings = await collectWarnings(async () => {
    const changes = collect(session.watch("/t", { recursive: true, signal: stop.signal }));
    await stateOf(changes);
    await other.create("/t/new");
    expect(await stateOf(changes)).toBe(state);
  });
  stop.abort();
  expect([warnings.length, await resources()]).toEqual([warningCount, before]);
});
