import { collectWarnings, scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { resolveConnectOptions } from "../../src/client/connection/connect-options.ts";
import { parseConnectString } from "../../src/client/connection/connect-string.ts";
import { beginSaslClient } from "../../src/client/connection/sasl-client.ts";
import { connect, text } from "../../src/index.ts";
import { createLock } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";
import { aborted, codeOf } from "../recipes/world.ts";
import { openScriptedWorld } from "./scripted-link.ts";

test("the options have their documented defaults", () => {
  expect(resolveConnectOptions({ seed: 7 })).toEqual({
    sessionTimeoutMs: 10_000,
    connectTimeoutMs: 30_000,
    allowReadOnly: false,
    callsMax: 20_000,
    frameBytesMax: 1_048_575,
    replyBytesMax: 2 ** 26,
    backoffMs: 50,
    backoffMsMax: 1000,
    seed: 7,
    unref: false,
  });
});

test.each([
  ["", ""],
  ["/", ""],
  ["/app/a", "/app/a"],
])("a connect string that ends with %j has the chroot %j", (end, chroot) => {
  expect(parseConnectString(`localhost, [::1]:7${end}`)).toEqual({
    hosts: [
      { host: "localhost", port: 2181 },
      { host: "::1", port: 7 },
    ],
    chroot,
  });
});

test("connect ends with its signal, or after 30 s with the server's explanation, and leaves no timer", async () => {
  const { session, link, advance, stateOf, resources } = await openScriptedWorld();
  await session.close();
  const before = await resources();
  link.reconnect("down");
  const server = { dial: () => link.dial(), explainWait: () => "no leader" };
  expect(await codeOf(connect(server, { signal: AbortSignal.abort() }))).toBe("aborted");
  const connecting = connect(server);
  await advance(29_999);
  expect(await stateOf(connecting)).toBe("pending");
  await advance(1);
  await expect(connecting).rejects.toMatchObject({
    code: "timeout",
    operation: "connect",
    cause: { message: "no leader" },
  });
  expect(await resources()).toEqual(before);
});

test("an unknown field of the credentials is an error", async () => {
  await using server = await startServer({ saslUsers: { ann: "例" } });
  const sasl = { user: "ann", password: "例", realm: "a" };
  await expect(connect(server, { sasl })).rejects.toThrow("no option realm");
  const auth = [{ scheme: "digest", credential: "a:b", id: "a" }];
  await expect(connect(server, { auth })).rejects.toThrow("no option id");
});

test("a lease ends as soon as an in-process server with a data directory closes", async () => {
  const server = await startServer({ dataDir: scratchFolder(), sessionTimeoutMsMax: 600_000 });
  await using session = await connect(server, { sessionTimeoutMs: 600_000 });
  const reasons: string[] = [];
  session.events.on("state", ({ to, reason }) => reasons.push(`${to}: ${reason}`));
  const { signal } = await createLock(session, "/l").acquire();
  await collectWarnings(() => server.close());
  await aborted(signal);
  expect(reasons).toContain("uncertain: the in-process server has closed");
});

test("SASL reads plain and quoted values, and fails without a nonce or the server's proof", () => {
  const client = beginSaslClient({ user: 'a"b', password: "example" });
  expect(client.next(text.encode('realm="here"'))).toEqual({ kind: "failed" });
  const step = client.next(text.encode('realm="here", nonce=abc'));
  expect(step.kind === "send" && text.decode(step.token)).toContain(
    String.raw`username="a\"b",realm="here",nonce="abc"`,
  );
  expect(client.next(text.encode("rspauth=0"))).toEqual({ kind: "failed" });
});

test.each([
  "ada:s3cret@127.0.0.1:1",
  "ada:s3cret/s3cret@127.0.0.1:1/app",
  "zk://ada:s3cret@127.0.0.1:1",
  "ada:s3cret,s3cret@127.0.0.1:1",
])("the error for the connect string %s names the options for a login, and hides the password", async (target) => {
  const message = await connect(target).then(String, String);
  expect(message).toMatch(/…@127\.0\.0\.1:1.*sasl/);
  expect(message).not.toContain("s3cret");
});

test("a chroot may contain @", () => {
  expect(parseConnectString("localhost:7/ada@shop").chroot).toBe("/ada@shop");
});
