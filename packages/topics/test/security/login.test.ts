import { createHash, createHmac, pbkdf2Sync } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { wireOver } from "../../src/cluster/member-wire.ts";
import { type RequestName, type Requests, requests } from "../../src/protocol/requests.ts";
import { callOver } from "../../src/remote/wire.ts";
import { hashPassword, type KafkaServerOptions, startKafkaServer } from "../../src/server/index.ts";
import { startTestServer, type TestServer } from "../../src/testing/index.ts";
import { dial, frameOf } from "../server/raw-requests.ts";
import { checkRequestsBeforeLogin } from "./requests-before-login.ts";

const password = "pässword, with=signs";
const log: string[] = [];
const note = (message: string): void => void log.push(message);
let sasl: NonNullable<KafkaServerOptions["sasl"]>;
let server: TestServer;

beforeAll(async () => {
  const keys = await hashPassword(password);
  sasl = { users: { ada: { keys }, "b,o=b": { keys } } };
  server = await startTestServer({ sasl, logger: { debug: note, info: note, warn: note, error: note } });
  await (await server.topics.openTopic("t")).send({ value: "1" });
});
afterAll(() => server.close());

type Call = <N extends RequestName>(name: N, version: number, request: Requests[N][0]) => Promise<Requests[N][1]>;

function callsOver(socket: Socket): Call {
  const wire = wireOver(socket, 1);
  return (name, version, request) => callOver(wire, { name, version, request, silenceMs: 20_000 });
}

async function begin(mechanism: string, port: number = server.port) {
  const call = callsOver(await dial({ port }));
  const handshake = await call("saslHandshake", 1, { mechanism });
  const send = async (token: string) => {
    const answer = await call("saslAuthenticate", 2, { token: Buffer.from(token) });
    return { ...answer, text: Buffer.from(answer.token).toString() };
  };
  const isServed = (): Promise<boolean> =>
    call("listGroups", 0, { states: [], types: [] }).then(
      () => true,
      () => false,
    );
  return { call, handshake, send, isServed };
}

/** Returns the last token of a client for SCRAM-SHA-256. */
function proofFor(first: string, challenge: string, given: string): string {
  const [nonce, salt = "", count] = challenge.split(",").map((field) => field.slice(2));
  const salted = pbkdf2Sync(given, Buffer.from(salt, "base64"), Number(count), 32, "sha256");
  const clientKey = createHmac("sha256", salted).update("Client Key").digest();
  const signed = `c=biws,r=${nonce}`;
  const signature = createHmac("sha256", createHash("sha256").update(clientKey).digest())
    .update(`${first.slice(3)},${challenge},${signed}`)
    .digest();
  return `${signed},p=${Buffer.from(clientKey.map((byte, at) => byte ^ signature[at]!)).toString("base64")}`;
}

test("each other request ends a connection that has not logged in", () => checkRequestsBeforeLogin(server.port));

test.each([
  [`\0ada\0${password}`, true],
  [`ada\0ada\0${password}`, true],
  [`b,o=b\0ada\0${password}`, false],
  ["\0ada\0wrong", false],
  [`\0constructor\0${password}`, false],
  [`\0${password}\0ada`, false],
  ["", false],
])("after the token %j of PLAIN, the client is served: %s", async (token, isServed) => {
  const client = await begin("PLAIN");
  expect((await client.send(token)).error).toBe(isServed ? 0 : 58);
  expect(await client.isServed()).toBe(isServed);
  expect(log.join()).not.toContain("pässword");
});

test("SCRAM accepts the right proof once, and neither a wrong nor a replayed one", async () => {
  const first = "n,,n=b=2Co=3Db,r=nonce";
  const logIn = async (last: (challenge: string) => string): Promise<boolean> => {
    const client = await begin("SCRAM-SHA-256");
    await client.send(last((await client.send(first)).text));
    return client.isServed();
  };
  let proof = "";
  expect(await logIn((challenge) => (proof = proofFor(first, challenge, password)))).toBe(true);
  expect(await logIn(() => proof)).toBe(false);
  expect(await logIn((challenge) => proofFor(first, challenge, "wrong"))).toBe(false);
  expect(await logIn((challenge) => `c=biws,${challenge.split(",")[0]},p=AA==`)).toBe(false);
});

test("SCRAM does not show which users exist, and serves nothing between its steps", async () => {
  const saltOf = async (user: string): Promise<string> => {
    const client = await begin("SCRAM-SHA-512");
    const { text } = await client.send(`n,,n=${user},r=nonce`);
    expect(await client.isServed()).toBe(false);
    return text.slice(text.indexOf(",s="));
  };
  const unknown = await saltOf("eve");
  expect([await saltOf("eve"), unknown.length]).toEqual([unknown, (await saltOf("ada")).length]);
});

test("a mechanism that is not offered is rejected with the list of those that are", async () => {
  await using strict = await startKafkaServer({ sasl: { ...sasl, mechanisms: ["SCRAM-SHA-512"] }, onWarning: note });
  const client = await begin("PLAIN", strict.port);
  expect(client.handshake).toEqual({ error: 33, mechanisms: ["SCRAM-SHA-512"] });
  await expect(client.send(`\0ada\0${password}`)).rejects.toMatchObject({ code: "connection-lost" });
});

test("an old client sends its token without a head", async () => {
  const socket = await dial(server);
  socket.write(frameOf(requests.saslHandshake.key, 0, 1, (writer) => writer.text("PLAIN")));
  await once(socket, "data");
  const token = Buffer.from(`\0ada\0${password}`);
  socket.write(Buffer.concat([Buffer.of(0, 0, 0, token.length), token]));
  expect(await once(socket, "data")).toEqual([Buffer.alloc(4)]);
  expect((await callsOver(socket)("listGroups", 0, { states: [], types: [] })).error).toBe(0);
});

test("a client cannot fetch as a member, with or without SASL", async () => {
  const position = {
    partition: 0,
    offset: 0,
    leaderEpoch: -1,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    bytesMax: 1000,
  };
  const request = {
    replicaId: 2,
    waitMsMax: 0,
    bytesMin: 0,
    bytesMax: 1000,
    isolation: 0,
    sessionId: 0,
    sessionEpoch: -1,
    forgotten: [],
    rack: "",
    topics: [{ topic: "t", partitions: [position] }],
  };
  const copy = async (call: Call): Promise<unknown> => {
    const row = (await call("fetch", 11, request)).topics[0]?.partitions[0];
    return [row?.error, row?.records.length !== 0];
  };
  const client = await begin("PLAIN");
  await client.send(`\0ada\0${password}`);
  expect(await copy(client.call)).toEqual([31, false]);
  await using plain = await startKafkaServer({ topics: server.topics });
  expect(await copy(callsOver(await dial(plain)))).toEqual([31, false]);
});

test("frames, time and connections are bounded until the login, and not after it", async () => {
  const warnings: string[] = [];
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  try {
    await using small = await startKafkaServer({ sasl, pendingLoginsMax: 1, onWarning: (one) => warnings.push(one) });
    const user = await begin("PLAIN", small.port);
    await user.send(`\0ada\0${password}`);
    const idle = await begin("PLAIN", small.port);
    await once(await dial(small), "close");
    vi.advanceTimersByTime(1000);
    const later = await dial(small);
    await callsOver(later)("saslHandshake", 1, { mechanism: "PLAIN" });
    await expect(idle.send("")).rejects.toMatchObject({ code: "connection-lost" });
    vi.advanceTimersByTime(10_000);
    await once(later, "close");
    const large = await dial(small);
    large.write(Buffer.of(0, 0, 0x40, 1));
    await once(large, "close");
    expect((await user.call("listGroups", 4, { states: ["x".repeat(20_000)], types: [] })).error).toBe(0);
  } finally {
    vi.useRealTimers();
  }
  const expected = ["pendingLoginsMax=1", "pendingLoginsMax=1", "within 10000 ms", "from 0 to 16384 bytes"];
  expect(warnings).toEqual(expected.map((part): unknown => expect.stringContaining(part)));
});

test.each<[object, string]>([
  [{ sasl: { users: {} } }, "at least one user"],
  [{ sasl: true }, "an object with users"],
  [{ sasl: { users: { ada: undefined } } }, "ada must have a non-empty password"],
  [{ sasl: { users: { ada: "" } } }, "ada must have a non-empty password"],
  [{ sasl: { users: { ada: { keys: "scram:1" } } } }, "a result of hashPassword"],
  [{ sasl: { username: "ada", password: "x" } }, "use users: { name: password }"],
  [{ sasl: { users: { ada: "x" }, mechanisms: ["GSSAPI"] } }, "sasl.mechanisms must be"],
  [{ tls: true }, "tls must be an object"],
  [{ tls: { cert: "cert.pem", key: "key.pem" } }, "read the file first"],
  [{ tls: { cert: "x", key: "x", requestCert: true } }, "use clientAuth"],
  [{ tls: { cert: "x", key: "x", clientAuth: "need" } }, "requires tls.ca"],
])("the options %j are rejected", async (options, message) => {
  await expect(startKafkaServer(options)).rejects.toThrow(message);
});

test("an address beyond loopback needs a login or a trusted network", async () => {
  const warningsOf = async (options: KafkaServerOptions): Promise<readonly string[]> => {
    const warnings: string[] = [];
    await (await startKafkaServer({ ...options, host: "0.0.0.0", onWarning: (one) => warnings.push(one) })).close();
    return warnings;
  };
  await expect(warningsOf({})).rejects.toThrow(/would admit everyone.*isNetworkTrusted/);
  expect(await warningsOf({ isNetworkTrusted: true })).toEqual([]);
  expect(await warningsOf({ sasl })).toEqual([expect.stringContaining("PLAIN sends passwords")]);
  expect(await warningsOf({ sasl: { ...sasl, mechanisms: ["SCRAM-SHA-256"] } })).toEqual([]);
});
