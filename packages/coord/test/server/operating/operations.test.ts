import { connect as dial } from "node:net";
import { afterEach, describe, expect, test, vi } from "vitest";
import { acls, connect, type Session } from "../../../src/index.ts";
import {
  type AuditEntry,
  type CoordServer,
  type Logger,
  type ServerAddress,
  type ServerOptions,
  startEnsemble,
  startServer,
} from "../../../src/server/index.ts";
import { parseZooCfg } from "../../../src/server/zoo-cfg/zoo-cfg.ts";
import { codeOf } from "../../recipes/world.ts";

const closers: (() => Promise<unknown> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

async function start(options: ServerOptions = {}): Promise<CoordServer> {
  const server = await startServer({ ...options });
  closers.push(() => server.close());
  return server;
}

async function open(server: CoordServer, secret?: string): Promise<Session> {
  const auth = secret === undefined ? [] : [{ scheme: "digest", credential: secret }];
  const session = await connect(server.connectString, { auth, connectTimeoutMs: 500, backoffMs: 5 });
  closers.push(() => session.close());
  return session;
}

function urlOf(address: ServerAddress | undefined, path: string): string {
  return `http://${address?.host}:${address?.port}${path}`;
}

async function ask(server: CoordServer, command: string): Promise<Record<string, unknown>> {
  const response = await fetch(urlOf(server.adminAddress, `/commands/${command}`));
  expect(response.headers.get("content-type")).toContain("application/json");
  return (await response.json()) as Record<string, unknown>;
}

describe("the AdminServer", () => {
  test("answers each listed command under all its names", async () => {
    const server = await start({ admin: {} });
    const session = await open(server);
    await session.create("/e", null, { mode: "ephemeral" });
    await session.exists("/e", { watch: () => undefined });
    const list = await (await fetch(urlOf(server.adminAddress, "/commands"))).text();
    const names = [...list.matchAll(/href="\/commands\/(\w+)"/g)].map(([, name = ""]) => name);
    expect(names.length).toBeGreaterThan(10);
    for (const name of names) expect(await ask(server, name)).toMatchObject({ command: name, error: null });
    const id = `0x${session.id.toString(16)}`;
    expect(await ask(server, "stat")).toMatchObject({
      command: "stats",
      read_only: false,
      server_stats: { server_state: "standalone", num_alive_client_connections: 1 },
      connections: [{ session_id: id }],
      secure_connections: [],
    });
    expect(await ask(server, "dump")).toMatchObject({ session_id_to_ephemeral_paths: { [id]: ["/e"] } });
    expect(await ask(server, "wchc")).toMatchObject({ session_id_to_watched_paths: { [id]: ["/e"] } });
    expect(await ask(server, "wchp")).toMatchObject({ path_to_session_ids: { "/e": [id] } });
    expect(await ask(server, "mntr")).toMatchObject({ server_state: "standalone", znode_count: 6, watch_count: 1 });
    expect(await ask(server, "conf")).toMatchObject({ client_port: server.address.port, tick_time: 2000 });
  });

  test("has no other pages and accepts no writes", async () => {
    const server = await start({ admin: {} });
    expect((await fetch(urlOf(server.adminAddress, "/commands/nonsense"))).status).toBe(404);
    expect((await fetch(urlOf(server.adminAddress, "/"))).status).toBe(404);
    expect((await fetch(urlOf(server.adminAddress, "/commands"), { method: "POST" })).status).toBe(405);
    expect(await codeOf(startServer({ admin: { port: server.adminAddress?.port ?? 0 } }))).toBe("address-in-use");
    expect(await codeOf(startServer({ metrics: { port: 65_536 } }))).toBe("invalid-options");
  });

  test("returns an error while the server has no leader", async () => {
    const ensemble = await startEnsemble({ admin: {} });
    closers.push(() => ensemble.close());
    const [one, two, three] = ensemble.servers;
    const server = one?.server;
    await Promise.all([two?.stop(), three?.stop()]);
    if (server === undefined) throw new Error("the ensemble has no first server");
    while (server.mode !== "looking") await new Promise((resolve) => setImmediate(resolve));
    expect(await ask(server, "srvr")).toMatchObject({
      error: expect.stringContaining("not currently serving") as unknown,
    });
    expect(await ask(server, "ruok")).toEqual({ command: "ruok", error: null });
  });
});

test("metrics are in the Prometheus text format, with help and type", async () => {
  const server = await start({ metrics: {} });
  const session = await open(server);
  await session.create("/n", "12345");
  const text = await (await fetch(urlOf(server.metricsAddress, "/metrics"))).text();
  const lines = text.trimEnd().split("\n");
  for (let index = 0; index < lines.length; index += 3) {
    const [, name] = /^# HELP (\w+) \S/.exec(lines[index] ?? "") ?? [];
    expect(lines[index + 1]).toMatch(new RegExp(`^# TYPE ${name} (gauge|counter)$`));
    expect(lines[index + 2]).toMatch(new RegExp(`^${name}({[^}]*})? [\\d.e+-]+$`));
  }
  expect(text).toMatch(/^znode_count 6$/m);
  expect(text).toMatch(/^server_state{state="standalone"} 1$/m);
});

describe("a server reports", () => {
  test("connections, sessions and failed authentication as events", async () => {
    const server = await start();
    const seen: string[] = [];
    server.events.on("sessionAttached", ({ timeoutMs }) => seen.push(`attached ${timeoutMs}`));
    server.events.on("sessionExpired", () => seen.push("expired"));
    server.events.on("sessionEnded", () => seen.push("ended"));
    server.events.on("authFailed", ({ scheme }) => seen.push(`refused ${scheme}`));
    const closed = new Promise<bigint>((resolve) => {
      server.events.on("connectionClosed", ({ sessionId }) => resolve(sessionId));
    });
    const session = await connect(server.connectString, { sessionTimeoutMs: 25_000 });
    const { id } = session;
    await session.close();
    expect(await closed).toBe(id);
    expect(seen).toEqual(["attached 25000", "ended"]);
    const ended = new Promise<void>((resolve) => server.events.on("authFailed", () => resolve()));
    const auth = [{ scheme: "nonsense", credential: "x" }];
    expect(await codeOf(connect(server.connectString, { auth }))).toBe("auth-failed");
    await ended;
    expect(seen).toContain("refused nonsense");
  });

  test("its events as text to a logger", async () => {
    const lines: string[] = [];
    const level =
      (name: string) =>
      (message: string): void =>
        void lines.push(`${name} ${message}`);
    const logger: Logger = { debug: level("debug"), info: level("info"), warn: level("warn"), error: level("error") };
    const server = await start({ logger, connectionsMax: 1 });
    await open(server);
    const second = dial(server.address.port, server.address.host);
    await new Promise((resolve) => second.once("close", resolve));
    await server.close();
    expect(lines[0]).toBe(`info serving clients on ${server.connectString}`);
    expect(lines.some((line) => /^info 127\.0\.0\.1:\d+: session 0x[\da-f]+, timeout \d+ ms$/.test(line))).toBe(true);
    expect(lines.some((line) => /^warn 127\.0\.0\.1:\d+: refused, too-many: .*connectionsMax/.test(line))).toBe(true);
    expect(lines.at(-1)).toBe("info stopped");
  });

  test("each change with its user and result, if audit is on", async () => {
    const server = await start({ audit: true });
    const session = await open(server, "ann:secret");
    const entries: AuditEntry[] = [];
    server.events.on("audit", (entry) => entries.push(entry));
    await session.create("/mine-", "x", { acl: acls.creatorOnly, mode: "persistentSequential" });
    await codeOf(session.set("/none", "x"));
    await session.transaction().create("/a").create("/a/b").commit();
    await codeOf(session.transaction().create("/c").delete("/none").commit());
    const nobody = await open(server);
    await codeOf(nobody.set("/mine-0000000000", "y"));
    await nobody.exists("/");
    expect(entries.map((one) => `${one.user} ${one.operation} ${one.path} ${one.nodeType} ${one.result}`)).toEqual([
      "ann create /mine-0000000000 persistent_sequential success",
      "ann setData /none undefined failure",
      "ann create /a persistent success",
      "ann create /a/b persistent success",
      "ann create /c persistent failure",
      "ann delete /none undefined failure",
      "127.0.0.1 setData /mine-0000000000 undefined failure",
    ]);
    expect(entries[0]).toMatchObject({ sessionId: session.id, address: "127.0.0.1" });
  });
});

describe("limits", () => {
  test("connections that are too many or too fast are refused and reported", async () => {
    const fast = await start({ connectionThrottle: { tokensMax: 2, fillIntervalMs: 3_600_000, fillCount: 1 } });
    const reasons: string[] = [];
    fast.events.on("connectionRefused", ({ reason }) => reasons.push(reason));
    await open(fast);
    await open(fast);
    expect(await codeOf(open(fast))).toBe("timeout");
    expect(new Set(reasons)).toEqual(new Set(["too-fast"]));
    const small = await start({ connectionsMax: 1 });
    await open(small);
    expect(await codeOf(open(small))).toBe("timeout");
  });

  test("a warning names the limit and its remedy, at most once a minute", async () => {
    const warnings: string[] = [];
    const ignore = (): void => undefined;
    const logger = { debug: ignore, info: ignore, error: ignore, warn: (line: string) => void warnings.push(line) };
    const server = await start({ connectionsMax: 1, logger });
    await open(server);
    const knock = async (): Promise<void> => {
      const refused = new Promise((resolve) => server.events.once("connectionRefused", resolve));
      dial(server.address).on("error", ignore).end("no command");
      await refused;
    };
    for (let count = 0; count < 3; count += 1) await knock();
    expect(warnings).toEqual([expect.stringMatching(/limit of 1 connections; raise connectionsMax/)]);
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
    closers.push(() => clock.mockRestore());
    await knock();
    expect(warnings.slice(1)).toEqual([expect.stringContaining("2 more since the last warning")]);
  });

  test("the limit for requests in flight slows down all clients and loses nothing", async () => {
    const ensemble = await startEnsemble({ outstandingMax: 4 });
    closers.push(() => ensemble.close());
    const sessions = await Promise.all(ensemble.servers.map(({ connectString }) => connect(connectString)));
    closers.push(() => Promise.all(sessions.map((session) => session.close())));
    const writes = sessions.flatMap((session, who) =>
      Array.from({ length: 300 }, (_, index) => session.create(`/n-${who}-${index}`)),
    );
    expect(await Promise.all(writes)).toHaveLength(900);
    expect(await sessions[0]?.children("/")).toHaveLength(901);
  });
});

test("zoo.cfg sets ports, limits and the audit log with ZooKeeper's keys", () => {
  const base = "dataDir=/d\nclientPort=2181\n";
  const { options, ignored } = parseZooCfg(
    `${base}admin.serverPort=8081\nadmin.serverAddress=127.0.0.1\nmetricsProvider.httpPort=7001\nmaxCnxns=9
connectionThrottleTokens=5\nconnectionThrottleFillTime=10\naudit.enable=true\nreadonlymode.enabled=true`,
  );
  expect(ignored).toEqual([]);
  expect(options).toMatchObject({
    admin: { port: 8081, host: "127.0.0.1" },
    metrics: { port: 7001, host: "0.0.0.0" },
    connectionsMax: 9,
    connectionThrottle: { tokensMax: 5, fillIntervalMs: 10, fillCount: 1 },
    audit: true,
    readOnlyMode: true,
  });
  expect(parseZooCfg(`${base}admin.enableServer=true`).options.admin).toEqual({ port: 8080 });
  expect(parseZooCfg(`${base}admin.enableServer=false\nadmin.serverPort=1`).options.admin).toBeUndefined();
  expect(parseZooCfg(base).options.admin).toBeUndefined();
});
