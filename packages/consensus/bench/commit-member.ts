// The counterpart of hashicorp-raft.go, with default options. Usage: KIND ID DIRECTORY PORT_1 PORT_2 PORT_3.
// KIND is a protocol, or the number of keys in the state of a typed machine on ZAB.
import { createInterface } from "node:readline";
import { createFileDisk, createTcpTransport, type MemberAddress, openReplica, zab } from "../src/index.ts";
import { type ProtocolName, protocols } from "../test/real/protocols.ts";

interface Member {
  readonly isLeader: boolean;
  readonly call: (index: number) => Promise<unknown>;
  readonly appliedCount: () => number;
}

const [kind = "", idText, directory = "", ...ports] = process.argv.slice(2);
const id = Number(idText);
const addressOf = (member: number): MemberAddress => ({ host: "127.0.0.1", port: Number(ports[member - 1]) });
const transport = await createTcpTransport({ id, listen: addressOf(id), addressOf });
const options = { id, members: [1, 2, 3], storage: createFileDisk(directory), transport };

async function openBytes(protocol: ProtocolName): Promise<Member> {
  const machine = { apply: () => new Uint8Array(0), snapshot: () => [], restore: () => undefined };
  const replica = await openReplica({ ...options, machine, protocol: protocols[protocol]() });
  await replica.read(() => undefined);
  return {
    isLeader: replica.status().leader === id,
    call: () => replica.propose(new Uint8Array(256)),
    appliedCount: () => replica.status().counts.applied,
  };
}

const { isLeader, call, appliedCount } = await openBytes(kind as ProtocolName);
console.log(isLeader ? "leader" : "follower");
for await (const line of createInterface({ input: process.stdin })) {
  const [outstanding = 0, count = 0] = line.split(" ").map(Number);
  const before = appliedCount();
  let sentCount = 0;
  const send = async (): Promise<void> => {
    while (sentCount < count) await call(sentCount++);
  };
  await Promise.all(Array.from({ length: outstanding }, send));
  console.log(appliedCount() - before);
}
process.exit();
