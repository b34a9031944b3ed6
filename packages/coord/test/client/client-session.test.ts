import { freePorts, scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { acls, connect, text } from "../../src/index.ts";
import { startMember } from "../../src/server/index.ts";
import { atEnd, codeOf, World } from "../recipes/world.ts";
import { openScriptedWorld } from "./scripted-link.ts";

test("createOrSet creates a missing node, and writes an existing one", async () => {
  const session = await (await World.open()).session();
  for (const [version, value] of ["first", "second"].entries()) {
    await session.createOrSet("/a", value);
    const { data, stat } = await session.get("/a");
    expect([text.decode(data), stat.version]).toEqual([value, version]);
  }
});

test("getAcl returns the ACL that setAcl has written for the expected version", async () => {
  const session = await (await World.open()).session();
  const onlyRead = acls.open.map((entry) => ({ ...entry, perms: 1 }));
  await session.create("/a");
  expect(await codeOf(session.setAcl("/a", onlyRead, { version: 1 }))).toBe("bad-version");
  expect(await session.getAcl("/a")).toMatchObject({ acl: acls.open, stat: { aversion: 0 } });
  await session.setAcl("/a", onlyRead, { version: 0 });
  expect(await session.getAcl("/a")).toMatchObject({ acl: onlyRead, stat: { aversion: 1 } });
});

test("reconfig removes a server, and config shows the remaining ones", async () => {
  const servers = new Map((await freePorts(3)).map((port, index) => [index + 1, { host: "127.0.0.1", port }]));
  const options = { servers, reconfigEnabled: true, superDigest: "super:D/InIHSb7yEEbrWz8b9l71RjZJU=" };
  const members = await Promise.all([1, 2, 3].map((id) => startMember({ ...options, id, dataDir: scratchFolder() })));
  for (const member of members) atEnd(() => member.close());
  for (const member of members) await member.serving;
  const leaving = String(members.findIndex(({ mode }) => mode !== "leader") + 1);
  await using session = await connect(
    members.find(({ mode }) => mode === "leader")!,
    { sessionTimeoutMs: 30_000 },
  );
  const idsIn = ({ data }: { data: Uint8Array }): readonly string[] =>
    text.decode(data).match(/(?<=^server\.)\d+/gm) ?? [];
  expect(idsIn(await session.config())).toEqual(["1", "2", "3"]);
  expect(await codeOf(session.reconfig({ leaving }))).toBe("no-auth");
  session.addAuth("digest", "super:test");
  expect(await codeOf(session.reconfig({ leaving, fromVersion: 12_345n }))).toBe("bad-version");
  const remaining = ["1", "2", "3"].filter((id) => id !== leaving);
  expect(idsIn(await session.reconfig({ leaving }))).toEqual(remaining);
  expect(idsIn(await session.config())).toEqual(remaining);
});

test("an invalid argument is rejected with its rule, path and operation, and nothing is sent", async () => {
  const { session, link } = await openScriptedWorld({ frameBytesMax: 5000 });
  const withEntry = (entry: object) => () =>
    session.create("/a", "", { acl: [...acls.open, { ...acls.open[0]!, ...entry }] });
  const ofCreate = { code: "invalid-options", path: "/a", operation: "create" };
  const invalid = { code: "invalid-options" };
  const cases: readonly (readonly [string, () => unknown, object])[] = [
    ["data must be", () => session.create("/a", [1] as never), ofCreate],
    ["acl must be", withEntry({ perms: "all" }), ofCreate],
    ["acl must be", withEntry({ scheme: 1 }), ofCreate],
    ["acl must be", withEntry({ id: 1 }), ofCreate],
    ["acl must be", () => session.create("/a", "", { acl: [undefined as never] }), ofCreate],
    ["acl must be", () => connect(link, { acl: "open" as never }), { operation: "connect" }],
    ["wrong type", () => session.setAcl("/a", 1n as never), { ...ofCreate, operation: "setAcl" }],
    ["limit of 904", () => session.create("/a", new Uint8Array(905)), { ...ofCreate, code: "data-too-large" }],
    [
      "request of 5001 bytes",
      () => session.sync("/".padEnd(4989, "a")),
      { code: "data-too-large", maybeApplied: false },
    ],
    ["one of persistent,", () => session.create("/a", "", { mode: "other" as never }), invalid],
    ["ttlMs must be", () => session.create("/a", "", { mode: { ttlMs: 0 } }), invalid],
    ["32-bit", () => session.delete("/a", { version: 2 ** 31 }), invalid],
    ["fromVersion must be", () => session.reconfig({ fromVersion: 1 as never }), invalid],
    ["not end with /", () => session.create("/a/"), { code: "invalid-path", path: "/a/", operation: "create" }],
    ["relative name", () => session.create("/a/..", "", { mode: "ephemeral" }), { path: "/a/.." }],
    ["not be empty", () => session.ensurePath(""), { operation: "ensurePath" }],
    ["start with /", () => session.watch("app")[Symbol.asyncIterator]().next(), { operation: "watch" }],
    ["start with /", () => connect(link, { chroot: "app" }), { operation: "connect" }],
    ["U+0001 at index 2", () => session.get("/a\u0001"), { operation: "get" }],
  ];
  for (const [rule, call, fields] of cases)
    await expect(call(), rule).rejects.toMatchObject({ ...fields, message: expect.stringContaining(rule) as unknown });
  expect(link.requests).toEqual([]);
  await Promise.all([session.create("/a", new Uint8Array(904)), session.sync("/".padEnd(4988, "a"))]);
});

test("each call returns its result relative to the chroot", async () => {
  const { session, other } = await openScriptedWorld({ chroot: "/app" });
  await other.create("/app");
  const { stat } = await session.create("/a");
  expect(session.lastZxid).toBe(stat.czxid);
  const empty = { data: new Uint8Array(), stat };
  expect([await session.get("/a"), ...(await session.multiRead([{ get: "/a" }, { children: "/" }]))]).toEqual([
    empty,
    empty,
    ["a"],
  ]);
  const paths = [];
  for (const [path, mode] of [
    ["/a/", "ephemeralSequential"],
    ["/a/t", { ttlMs: 1e9, sequential: true }],
    ["/a/t", { ttlMs: 1e9 }],
  ] as const)
    paths.push((await session.create(path, "", { mode })).path);
  expect(paths).toEqual(["/a/0000000000", "/a/t0000000001", "/a/t"]);
  expect([await session.descendantCount("/"), await session.ephemerals("/a"), await session.ephemerals("/b")]).toEqual([
    4,
    [paths[0]],
    [],
  ]);
  expect(
    await session.transaction().guard({ path: "/a" }).create("/b").check("/b").delete("/b").commit(),
  ).toMatchObject([{ path: "/b", stat: { version: 0 } }, undefined, undefined]);
  await expect(session.transaction().check("/a").set("/b", "").commit()).rejects.toThrow(
    "operation 1 of the transaction, set /b",
  );
  await session.ensurePath("/fixed", { acl: acls.readOnly });
  await expect(session.set("/fixed", "")).rejects.toMatchObject({ code: "no-auth", path: "/fixed" });
  await session.set("/a", Uint8Array.of(0xff));
  await expect(session.getAs("/a", text)).rejects.toMatchObject({
    code: "malformed-record",
    path: "/a",
    cause: { cause: expect.any(TypeError) as unknown },
  });
});

test("connected waits only during an outage", async () => {
  const { session, link, stateOf } = await openScriptedWorld();
  await session.connected();
  expect(link.requests).toEqual([]);
  link.reconnect("down");
  const waiting = session.connected();
  expect(await stateOf(waiting)).toBe("pending");
  link.reconnect();
  expect(await stateOf(waiting)).toBe("ok");
});

test("the option names of other clients get a hint", async () => {
  const { session, link } = await openScriptedWorld();
  const create = (options: unknown) => session.create("/a", "", options as object).then(() => session.delete("/a"));
  const open = async (options: unknown) => (await connect(link, options as object)).close();
  const watch = (options: unknown) => session.watch("/", options as object);
  const cases = [
    [create, { sequence: true }, "persistentSequential"],
    [create, { flags: 1 }, "use mode"],
    [create, { ttl: 1 }, "{ ttlMs }"],
    [create, { ttlMs: 1 }, "{ ttlMs }"],
    [create, { makepath: true }, "parents: true"],
    [create, { recursive: true }, "parents: true"],
    [create, acls.open, "{ acl"],
    [watch, true, "{ recursive"],
    [watch, String, "for await"],
    [open, 5000, "{ sessionTimeoutMs"],
    [open, { timeout: 1 }, "or connectTimeoutMs"],
    [open, { spinDelay: 1 }, "use backoffMs"],
    [open, { retries: 1 }, "see also renew"],
    [open, { ssl: true }, "use tls"],
  ] as const;
  for (const [call, options, hint] of cases) await expect(async () => call(options)).rejects.toThrow(hint);
});

test("createOrSet and deleteRecursive cope with nodes that others create or delete meanwhile", async () => {
  const { session, other, link } = await openScriptedWorld();
  link.on("create2", () => other.create("/t", "theirs"));
  await session.createOrSet("/t", "mine");
  expect(await other.getAs("/t", text)).toBe("mine");
  for (const [request, race] of [
    ["multi", () => other.ensurePath("/t/a/new/deep")],
    ["multi", () => other.delete("/t/a")],
    ["getChildren2 /t/a", () => other.delete("/t/a")],
  ] as const) {
    await other.ensurePath("/t/a");
    link.on(request, race);
    await session.deleteRecursive("/t");
    expect(await codeOf(session.deleteRecursive("/t"))).toBe("no-node");
  }
});

test.each([
  ["noAuth", "no-auth", 1],
  ["quotaExceeded", "quota-exceeded", 2],
] as const)("deleteRecursive reports %s of a single node", async (fault, code, leftCount) => {
  const { session, link } = await openScriptedWorld();
  await session.ensurePath("/t/a");
  await session.ensurePath("/t/b");
  link.on("multi", "notEmpty");
  link.on("delete /t/b", fault, Infinity);
  expect([await codeOf(session.deleteRecursive("/t")), await session.descendantCount("/t")]).toEqual([code, leftCount]);
});

test.each([
  [500, 1],
  [12, 10_000],
])(
  "deleteRecursive splits %i children with names of %i characters into two transactions",
  async (length, nameLength) => {
    const { session, other, link } = await openScriptedWorld();
    await other.create("/t");
    await Promise.all(
      Array.from({ length }, (_, index) => other.create(`/t/${String(index).padEnd(nameLength, "x")}`)),
    );
    await session.deleteRecursive("/t");
    expect([link.count("multi"), link.count("delete"), await other.exists("/t")]).toEqual([2, 0, undefined]);
  },
);

test("a read rejects a callback in place of its options", async () => {
  const { session } = await openScriptedWorld();
  await expect(session.get("/", String as never)).rejects.toThrow("{ watch");
});
