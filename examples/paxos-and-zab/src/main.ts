// Takes an ensemble on Paxos and one on ZAB through the loss of their leader.
import { ConsensusError, createMemoryDisk, createMemoryNetwork } from "@tutti/consensus";
import { defineMachine, openTypedReplica, paxos, type Protocol, zab } from "@tutti/consensus";

const members = [1, 2, 3];
const machine = defineMachine({
  initial: { items: [] as string[] },
  commands: { add: (state, item: string) => state.items.push(item) },
});

/** Returns what was observed at each step. */
async function loseLeader(protocol: Protocol): Promise<Map<string, string>> {
  const steps = new Map<string, string>();
  const network = createMemoryNetwork();
  const shared = { members, machine, protocol, transport: network.transport };
  const replicas = await Promise.all(
    members.map((id) => openTypedReplica({ ...shared, id, storage: createMemoryDisk() })),
  );

  await replicas[0]?.commands.add("tea");
  const leader = replicas.find((replica) => replica.status().role === "leading");
  const follower = replicas.find((replica) => replica !== leader);
  if (leader === undefined || follower === undefined) throw new Error("the ensemble has no leader");
  const { id, epoch } = leader.status();
  steps.set("three replicas agree on", await follower.read(({ items }) => items.join(", ")));

  const others = members.filter((other) => other !== id);
  for (const other of others) network.cut(id, other);
  try {
    steps.set("a read at the cut-off leader", await leader.read(({ items }) => items.join(", "), { timeoutMs: 200 }));
  } catch (error) {
    if (!(error instanceof ConsensusError)) throw error;
    steps.set("a read at the cut-off leader", error.code);
  }

  await follower.commands.add("milk");
  steps.set("the other two continue with", await follower.read(({ items }) => items.join(", ")));
  steps.set("their leader is a new one", String(follower.status().leader !== id));
  steps.set("its epoch or ballot is higher", String(follower.status().epoch > epoch));

  for (const other of others) network.mend(id, other);
  steps.set("the old leader returns, and has", await leader.read(({ items }) => items.join(", ")));

  for (const replica of replicas) await replica.close();
  return steps;
}

function printRow(step: string, left: string, right: string = ""): void {
  console.log(`${step.padEnd(34)}${left.padEnd(12)}${right}`);
}

const [onPaxos, onZab] = await Promise.all([loseLeader(paxos()), loseLeader(zab())]);
printRow("step", "Paxos", "ZAB");
for (const [step, observed] of onPaxos) printRow(step, observed, onZab.get(step));
