// One member. Its parent sends the addresses of the others, and calls the functions of `calls`.
import { mkdirSync } from "node:fs";
import path from "node:path";
import {
  createFileDisk,
  createTcpTransport,
  type MemberAddress,
  type Members,
  openReplica,
  zab,
} from "@tutti/consensus";
import { SqliteMachine, type Statement } from "./sqlite-machine.ts";

export interface MemberSettings {
  readonly id: number;
  readonly members: Members;
  readonly directory: string;
}

const { id, members, directory } = JSON.parse(process.argv[2] ?? "") as MemberSettings;
const addresses = new Map<number, MemberAddress>();
mkdirSync(directory, { recursive: true });

const machine = new SqliteMachine(path.join(directory, "state.db"));
// Beyond loopback, the transport also needs a `secret` or `tls`.
const transport = await createTcpTransport({
  id,
  listen: { host: "127.0.0.1", port: 0 },
  addressOf: (other) => addresses.get(other),
});
const replica = await openReplica({
  id,
  members,
  machine,
  transport,
  storage: createFileDisk(path.join(directory, "log")),
  // Small limits, so that the new member gets a snapshot.
  protocol: zab({ retainedEntriesMax: 0 }),
  snapshotEntries: 20,
});

const calls = {
  locate: (others: readonly (readonly [number, MemberAddress])[]) => {
    for (const [other, address] of others) addresses.set(other, address);
  },
  execute: async (statement: Statement): Promise<unknown> => {
    const { answer } = await replica.propose(Buffer.from(JSON.stringify(statement)));
    const { changes, error } = JSON.parse(Buffer.from(answer).toString()) as { changes?: number; error?: string };
    if (error !== undefined) throw new Error(error);
    return changes;
  },
  query: (sql: string) => replica.read(() => machine.query(sql)),
  leader: () => replica.read(() => replica.status().leader),
  digest: async () => (await replica.digest()).digest,
  reconfigure: async (next: Members) => void (await replica.reconfigure(next, { requireInStep: true })),
};
export type Calls = typeof calls;

process.on("message", ({ name, value }: { name: keyof Calls; value: never }) => {
  void Promise.resolve(calls[name](value)).then(
    (result) => process.send?.({ result }),
    (error: Error) => process.send?.({ error: error.message }),
  );
});
process.once("disconnect", () => void replica.close().then(() => machine.close()));
process.send?.(transport.address);
