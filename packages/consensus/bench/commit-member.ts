// The counterpart of hashicorp-raft.go, with default options. Usage: KIND ID DIRECTORY PORT_1 PORT_2 PORT_3.
// KIND is a protocol, or the number of keys in the state of a typed machine on ZAB.
import { createInterface } from "node:readline";
import {
  createFileDisk,
  createTcpTransport,
  defineMachine,
  type MemberAddress,
  openReplica,
  openTypedReplica,
} from "../src/index.ts";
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

async function openTyped(keyCount: number): Promise<Member> {
  const keyOf = (index: number): string => `user-${(index * 7919) % keyCount}`;
  const machine = defineMachine({
    initial: { users: new Map(Array.from({ length: keyCount }, (_, index) => [keyOf(index), { points: 0 }])) },
    commands: {
      addPoints(state, key: string, points: number) {
        const user = state.users.get(key);
        if (user === undefined) throw new Error(`unknown user ${key}`);
        return (user.points += points);
      },
    },
  });
  const replica = await openTypedReplica({ ...options, machine });
  await replica.read(() => undefined);
  return {
    isLeader: replica.status().leader === id,
    call: (index) => replica.commands.addPoints(keyOf(index), 5),
    appliedCount: () => replica.status().counts.applied,
  };
}

const { isLeader, call, appliedCount } = await (kind in protocols
  ? openBytes(kind as ProtocolName)
  : openTyped(Number(kind)));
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
