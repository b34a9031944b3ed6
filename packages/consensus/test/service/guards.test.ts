import { dial, type LinkOptions } from "@tutti/link";
import { createPrng, parseAddress } from "@tutti/stdx";
import { createAuthority, scaled, scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { linkOptionsOf, operatorNode } from "../../src/node/tcp-options.ts";
import type { PortLimits } from "../../src/service/client-link.ts";
import { openMember } from "../../src/service/open-member.ts";
import { encodeCall } from "../../src/typed/call-format.ts";
import { ClientRecords } from "../../src/typed/client-records.ts";
import { clientIdentity, decodeFrame, encodeFrame, type Frame } from "../../src/wire/client-frames.ts";
import { flagsMachine } from "./flags-machine.ts";
import { clientSecret, connect, type Member, secret, startOne, take } from "./service.ts";

const patience = { silenceMs: 60_000, helloTimeoutMs: 60_000 };
const dialTo = (member: Pick<Member, "address">, options: LinkOptions) =>
  dial(parseAddress(member.address)!, { ...options, ...patience });

/** Sends frames as a client, and then a query. Resolves with the responses up to its answer, or with "ended". */
async function sendFrames(
  member: Member,
  frames: readonly Uint8Array[],
  name = 1,
): Promise<readonly Frame[] | "ended"> {
  const link = await dialTo(member, { identity: clientIdentity(name.toString(16).padStart(16, "0")) });
  const { promise, resolve } = Promise.withResolvers<readonly Frame[] | "ended">();
  const responses: Frame[] = [];
  const frame = (bytes: Uint8Array): void => {
    responses.push(decodeFrame(bytes));
    if (responses.at(-1)?.id === 2 ** 50) resolve(responses);
  };
  link.listen({ frame, down: () => resolve("ended") });
  for (const one of frames) link.send(one);
  link.send(encodeFrame({ kind: "query", id: 2 ** 50, body: encodeCall("count", []) }));
  return promise.finally(() => link.destroy());
}

const commandOf = (text: string) => encodeFrame({ kind: "command", id: 1, oldest: 1, body: Buffer.from(text) });

test("a client's secret opens no link of a member or an operator, and no other secret that of a client", async () => {
  const member = await startOne({ secret, clientSecret, acceptedClientSecret: "the former secret of the clients" });
  for (const node of ["2", operatorNode]) {
    const options = linkOptionsOf({ secret: Buffer.from(clientSecret) }, node);
    await expect(dialTo(member, options)).rejects.toMatchObject({ code: "wrong-secret" });
  }
  for (const wrong of [secret, undefined])
    await expect(connect(member.address, { secret: wrong })).rejects.toThrow(
      /\[connect-failed\] .*must be the clientSecret/,
    );
  for (const right of [clientSecret, "the former secret of the clients"])
    expect(await (await connect(member.address, { secret: right })).queries.count()).toBe(0);
});

test("a member with a secret accepts no client without clientSecret, and an only member no operator", async () => {
  const closed = await startOne({ secret });
  await expect(connect(closed.address)).rejects.toThrow("accepts no clients; start it with clientSecret");
  const only = await startOne({ clientSecret });
  await expect(dialTo(only, linkOptionsOf({}, operatorNode))).rejects.toMatchObject({ code: "wrong-secret" });
});

test("a client uses TLS with a certificate of the authority", async () => {
  const authority = createAuthority();
  onTestFinished(() => authority.close());
  const tlsOf = (name: string, names?: string) => ({ ...authority.issue(`/CN=${name}`, names), ca: authority.cert });
  const member = await startOne({ secret, clientSecret, tls: tlsOf("member") });
  const flags = await connect(member.address, { secret: clientSecret, tls: tlsOf("client", "DNS:client.example") });
  expect(await flags.commands.set("a", 1)).toBe(1);
});

test("a client reaches only the own commands and queries of the machine", async () => {
  const flags = await connect((await startOne()).address);
  const anyOf = (calls: object) => calls as Record<string, (...args: unknown[]) => Promise<unknown>>;
  for (const name of ["constructor", "__proto__", "toString", "migrate", "timer", "get"])
    await expect(anyOf(flags.commands)[name]!()).rejects.toThrow(`the member has no command "${name}"; it has set,`);
  for (const name of ["constructor", "__proto__", "set"])
    await expect(anyOf(flags.queries)[name]!()).rejects.toThrow(`[query-failed] the member has no query "${name}"`);
  expect(await flags.commands.set("a", 1)).toBe(1);
});

test("a huge argument is rejected before it is read to its end, and the next call succeeds", async () => {
  const member = await startOne({ requestBytesMax: 10_000 });
  const flags = await connect(member.address);
  const withTrap = (first: unknown) => [
    first,
    {
      get trap() {
        throw new Error("it was read");
      },
    },
  ];
  const values = [
    "x".repeat(10_001),
    "ü".repeat(9000),
    "x".repeat(9960),
    ...[new Uint8Array(20_000), "x".repeat(20_000)].map(withTrap),
  ];
  for (const commands of [member.commands, flags.commands]) {
    for (const value of values.filter((one) => commands === flags.commands || one !== values[2]))
      await expect(commands.set("a", value)).rejects.toMatchObject({ code: "proposal-too-large", maybeApplied: false });
  }
  expect(await flags.commands.set("a", 1)).toBe(1);
});

test("a member accepts no more clients than clientsMax", async () => {
  const member = await startOne({ clientsMax: 1 });
  const first = await connect(member.address);
  await expect.poll(() => connect(member.address, { timeoutMs: 200 }).catch(String)).toContain("limit of 1 clients");
  await first.close();
  expect(await (await connect(member.address)).queries.count()).toBe(0);
});

async function startWithLimits(portLimits: Partial<PortLimits>) {
  const options = { machine: flagsMachine as never, dataDir: scratchFolder(), segmentBytes: 65_536, silenceMs: 60_000 };
  const member = await openMember(options, { portLimits });
  onTestFinished(() => member.close());
  const metricOf = (name: string) => Number(member.readMetrics().split(`\ntutti_replica_${name} `)[1]?.split("\n")[0]);
  return { address: member.address, metricOf };
}

test("a reader beyond the limit of its member fails, and the readers of a closed client do not count", async () => {
  const { address, metricOf } = await startWithLimits({ allReadersMax: 2 });
  const [first, second] = [await connect(address), await connect(address)];
  const waiting = [first, first].map((client) => client.changes().next());
  await expect.poll(() => metricOf('client_requests_total{kind="changes"}')).toBe(2);
  await expect(second.changes().next()).rejects.toThrow("[overloaded] the member has its limit of 2 readers");
  await Promise.all([first.close(), ...waiting]);
  await expect.poll(() => metricOf("client_connections")).toBe(1);
  const reading = [second, second].map((client) => take(client.changes(), 1));
  await second.commands.set("a", 1);
  expect(await Promise.all(reading)).toMatchObject([[{ result: 1 }], [{ result: 1 }]]);
});

test("calls that an overloaded member turns away are applied later, once and in order", async () => {
  const { address, metricOf } = await startWithLimits({ openBytesMax: 10_000 });
  const flags = await connect(address);
  const calls = Array.from({ length: 100 }, (_, index) => flags.commands.set("a", index));
  expect(await Promise.all(calls)).toEqual(calls.map((_, index) => index + 1));
  expect(metricOf('client_requests_total{kind="command"}')).toBeGreaterThan(100);
});

test("a member ends the connection of a client that does not read its results, and serves the others", async () => {
  const { address, metricOf } = await startWithLimits({ heldBytesMax: 1_000_000 });
  const flags = await connect(address);
  await flags.queries.count();
  const link = await dialTo({ address }, { identity: clientIdentity("1".repeat(16)) });
  onTestFinished(() => link.destroy());
  link.send(encodeFrame({ kind: "stale", id: 1, body: encodeCall("repeat", [20_000_000]) }));
  await expect
    .poll(() => [metricOf('client_requests_total{kind="stale"}'), metricOf("client_connections")])
    .toEqual([1, 1]);
  expect(await flags.commands.set("a", 1)).toBe(1);
});

test.each([
  ["a container that claims a huge size", [commandOf('[1,["Array"],1e12,"set"]')]],
  ["bytes that claim a huge size", [commandOf('[1,["Array"],3,"set","a",["Uint8Array",{"length":2e9}]]')]],
  ["a key that is no string", [commandOf('[1,["Array"],3,"set","a",["Object"],2,["Array"],1,0]')]],
  ["a switch of the version", [commandOf('[2,["Array"],1,"set",["switch",2]]')]],
  ["a frame that only a member sends", [encodeFrame({ kind: "status" })]],
  ["too many open requests", Array.from({ length: 8000 }, (_, id) => encodeFrame({ kind: "changes", id }))],
])("%s ends only its connection", async (_, frames) => {
  const member = await startOne();
  const flags = await connect(member.address);
  await flags.queries.count();
  expect(await sendFrames(member, frames)).toBe("ended");
  expect(await flags.commands.set("a", 1)).toBe(1);
});

test("a client that never confirms its results keeps a bounded record", () => {
  const records = new ClientRecords();
  const origin = { client: "a", previous: 0, oldest: 1, since: "0" };
  for (let sequence = 1; sequence <= 10_000; sequence += 1)
    records.add({ ...origin, sequence }, { answer: new Uint8Array(0), position: 1n, timeMs: 0 });
  expect(records.tokens().length).toBeLessThan(10_000);
});

test("damaged frames never stop the member, or disturb another client", async () => {
  const member = await startOne();
  const flags = await connect(member.address);
  await flags.queries.count();
  const chance = createPrng(1);
  const body = encodeCall("set", ["b", { list: [1n, new Date(3), Uint8Array.of(1)], map: new Map([[1, 2]]) }], {
    key: "k",
  });
  const kinds = ["command", "command", "query", "stale", "locate", "changes", "cancel"] as const;
  const outcomes = new Set<string>();
  for (let round = 1; round <= scaled(150); round += 1) {
    const frame = Buffer.from(encodeFrame({ kind: kinds[chance.nextBelow(7)]!, id: 5, oldest: 5, body }));
    for (let count = 1 + chance.nextBelow(2); count > 0; count -= 1)
      frame[chance.nextBelow(frame.length)] =
        chance.nextBelow(2) === 0 ? chance.nextBelow(256) : body[chance.nextBelow(body.length)]!;
    const cut = chance.nextBelow(5) === 0 ? frame.subarray(0, chance.nextBelow(frame.length)) : frame;
    outcomes.add(typeof (await sendFrames(member, [cut], round)));
  }
  expect(outcomes).toEqual(new Set(["string", "object"]));
  await flags.commands.set("a", 1);
  expect([await flags.queries.get("a"), member.checkHealth().isHealthy]).toEqual([1, true]);
});
