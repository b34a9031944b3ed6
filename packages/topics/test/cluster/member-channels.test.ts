import { createTcpTransport, type TcpTransport, type TcpTransportOptions } from "@tutti/consensus";
import { expect, test } from "vitest";
import { callMember } from "../../src/cluster/member-wire.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { memberDialer } from "../../src/server/member-channels.ts";

const ignore = (): void => undefined;
const listGroups = { id: 2, name: "listGroups", request: { states: [], types: [] } } as const;

async function openTransport(id: number, options: Partial<TcpTransportOptions>): Promise<TcpTransport> {
  const listen = { host: "127.0.0.1", port: 0 };
  const transport = await createTcpTransport({ id, listen, addressOf: () => undefined, ...options });
  transport.attach(id, [], { linkUp: ignore, linkDown: ignore, message: ignore });
  return transport;
}

test("a member without channels is reached through its port for clients, unless that is protected", async () => {
  await using server = await startKafkaServer();
  await using old = await openTransport(2, {});
  await using transport = await openTransport(1, { addressOf: () => old.address });
  const parts = { ownId: 1, transport, serve: ignore };
  const plain = memberDialer({ ...parts, plainAddressOf: () => ({ host: "127.0.0.1", port: server.port }) });
  expect((await callMember(plain, listGroups)).error).toBe(0);
  const protectedPort = memberDialer({ ...parts, plainAddressOf: () => undefined });
  await expect(callMember(protectedPort, listGroups)).rejects.toThrow("must be upgraded");
});

test("a channel needs the secret of the ensemble", async () => {
  const peers: number[] = [];
  const secret = Buffer.alloc(16, 1);
  await using member = await openTransport(2, { secret, onChannel: (peer) => peers.push(peer) });
  for (const options of [{}, { secret: Buffer.alloc(16, 2) }]) {
    await using stranger = await openTransport(3, { ...options, addressOf: () => member.address });
    await expect(stranger.openChannel(2)).rejects.toMatchObject({ code: "wrong-secret" });
  }
  await using other = await openTransport(1, { secret, addressOf: () => member.address });
  await other.openChannel(2);
  expect(peers).toEqual([1]);
});
