import { expect, test } from "vitest";
import { acls, connect } from "../src/index.ts";
import { acquireAll, createCounter, createLock, createQueue, withLock } from "../src/recipes/index.ts";
import { startServer } from "../src/server/index.ts";

test("a Stat gives a write its expected version, also as a copy with further options", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await session.create("/a", "1");
  const first = (await session.get("/a")).stat;
  const second = await session.set("/a", "2", first);
  await expect(session.set("/a", "3", first)).rejects.toMatchObject({ code: "bad-version" });
  await expect(session.delete("/a", first)).rejects.toMatchObject({ code: "bad-version" });
  await expect(session.transaction().set("/a", "3", first).commit()).rejects.toMatchObject({ code: "bad-version" });
  await session.delete("/a", { ...second, timeoutMs: 60_000 });
  expect(await session.exists("/a")).toBeFalsy();
});

test("a Stat gives setAcl the version of the ACL, and not that of the data", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await session.create("/a", "1");
  await session.set("/a", "2");
  const { stat } = await session.getAcl("/a");
  expect(await session.setAcl("/a", acls.open, stat)).toMatchObject({ version: 1, aversion: 1 });
  await expect(session.setAcl("/a", acls.readOnly, stat)).rejects.toMatchObject({ code: "bad-version" });
});

test("a lease gives a call its signal, and its path has no effect", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await withLock(session, "job", async (lease) => {
    await session.create("/a", "1", lease);
    await session.ensurePath("/a/b", { ...lease, timeoutMs: 60_000 });
    await createCounter(session, "/counter").add(1, lease);
    await createQueue(session, "/queue").put("item", lease);
    await using all = await acquireAll([createLock(session, "/other")], lease);
    expect(await session.children("/a", all)).toEqual(["b"]);
    const lost = { ...lease, signal: AbortSignal.abort() };
    await expect(session.get("/a", lost)).rejects.toMatchObject({ code: "aborted", path: "/a" });
  });
});

test("a misspelled option beside a Stat or a lease is rejected, and so are their fields alone", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  const { stat } = await session.get("/");
  await using lease = await createLock(session, "/lock").acquire();
  const { signal, path } = lease;
  await expect(session.set("/", "", { ...stat, verison: 1 } as object)).rejects.toThrow("has no option verison;");
  await expect(session.get("/", { ...lease, timeout: 1 } as object)).rejects.toThrow("has no option timeout (did");
  await expect(session.get("/", { signal, path } as object)).rejects.toThrow("has no option path;");
  await expect(session.get("/", stat as object)).rejects.toThrow("has no option czxid");
});
