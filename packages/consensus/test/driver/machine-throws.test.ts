import { expect, test } from "vitest";
import {
  type Clock,
  createMemoryDisk,
  createMemoryNetwork,
  type Disk,
  type Machine,
  openReplica,
  processClock,
  type Replica,
  type ReplicaOptions,
  slotPaxos,
  zab,
} from "../../src/index.ts";
import { simulateStack, type StackWorkload } from "../../src/sim/index.ts";
import { bytesOf, textOf } from "../conformance/ledger.ts";

/** Adds numbers. For other requests, `apply` throws before it changes any state. */
class Sum implements Machine {
  readonly throwsUnchanged: boolean = true;
  sum = 0;

  apply(_position: bigint, txn: Uint8Array): Uint8Array {
    this.sum += JSON.parse(textOf(txn)) as number;
    return bytesOf(String(this.sum));
  }
  snapshot(): Iterable<Uint8Array> {
    return [bytesOf(String(this.sum))];
  }
  restore([chunk]: readonly Uint8Array[]): void {
    this.sum = chunk === undefined ? 0 : Number(textOf(chunk));
  }
}

const ids = [1, 2, 3];

function startAll(
  disks: ReadonlyMap<number, Disk>,
  options: Partial<Omit<ReplicaOptions, "machine">> & { machine: () => Machine },
) {
  const { transport } = createMemoryNetwork();
  return Promise.all(
    [...disks].map(([id, storage]) =>
      openReplica({
        members: ids,
        protocol: zab(),
        tickMs: 2,
        segmentBytes: 65_536,
        transport,
        ...options,
        id,
        storage,
        machine: options.machine(),
      }),
    ),
  );
}

const newDisks = (): ReadonlyMap<number, Disk> => new Map(ids.map((id) => [id, createMemoryDisk()]));
const propose = async (replica: Replica | undefined, text: string): Promise<string> => {
  const result = await replica?.propose(bytesOf(text));
  return textOf(result?.answer ?? new Uint8Array());
};

test.each([
  ["zab", zab()],
  ["slot-paxos", slotPaxos()],
])(
  "%s: a request on which apply throws is refused, and the ensemble continues, also after a restart",
  async (_name, protocol) => {
    const disks = newDisks();
    let replicas = await startAll(disks, { protocol, machine: () => new Sum() });
    const request = { client: 9n, sequence: 1 };
    expect(await propose(replicas[0], "5")).toBe("5");
    for (const replica of replicas) {
      const refused = replica.propose(bytesOf("{oops"), { request });
      await expect(refused).rejects.toMatchObject({ code: "proposal-rejected", maybeApplied: false });
    }
    expect(await propose(replicas[1], "1")).toBe("6");
    for (const replica of replicas) await replica.close();
    replicas = await startAll(disks, { protocol, machine: () => new Sum() });
    expect(await propose(replicas[2], "1")).toBe("7");
    for (const replica of replicas) await replica.close();
  },
);

test("an event reports a submitted request on which apply throws", async () => {
  const [replica] = await startAll(new Map([[1, createMemoryDisk()]]), { members: [1], machine: () => new Sum() });
  const thrown = new Promise((resolve) => {
    replica?.events.on("applyThrew", ({ cause }) => resolve(cause));
  });
  await replica?.read(() => undefined);
  replica?.submit(bytesOf("{oops"));
  expect(await thrown).toBeInstanceOf(SyntaxError);
  await replica?.close();
});

test("a stack overflow in apply stops the replica, because other replicas may have applied the request", async () => {
  class Deep extends Sum {
    override apply(position: bigint, txn: Uint8Array): Uint8Array {
      return this.apply(position, txn);
    }
  }
  const [replica] = await startAll(new Map([[1, createMemoryDisk()]]), { members: [1], machine: () => new Deep() });
  await expect(propose(replica, "1")).rejects.toMatchObject({ code: "machine-failed" });
});

test("a request on which prepare throws is refused if the state machine keeps no prepared state", async () => {
  class Checked extends Sum {
    override readonly throwsUnchanged: boolean = false;
    prepare(request: Uint8Array): { txn: Uint8Array } {
      return { txn: bytesOf(String(JSON.parse(textOf(request)))) };
    }
  }
  const replicas = await startAll(newDisks(), { machine: () => new Checked() });
  for (const replica of replicas) {
    const error: unknown = await propose(replica, "{oops").catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: "proposal-rejected" });
    expect(textOf((error as { answer: Uint8Array }).answer)).toContain("JSON");
  }
  expect(await propose(replicas[0], "1")).toBe("1");
  for (const replica of replicas) await replica.close();
});

test("the simulator finds a state machine that throws on only one replica", async () => {
  const workload = (machine: (node: number) => Sum): StackWorkload<Sum> => ({
    machine,
    request: (chance) => bytesOf(chance.nextBelow(5) === 0 ? "{oops" : "1"),
    answer: ({ sum }) => bytesOf(String(sum)),
  });
  const honest = await simulateStack({ seed: 1, durationMs: 1000, workload: workload(() => new Sum()) });
  expect(honest.violation).toBeUndefined();
  class Moody extends Sum {
    override apply(position: bigint, txn: Uint8Array): Uint8Array {
      if (position % 7n === 0n) throw new Error("not today");
      return super.apply(position, txn);
    }
  }
  const moody = workload((node) => (node === 1 ? new Moody() : new Sum()));
  expect((await simulateStack({ seed: 1, durationMs: 1000, workload: moody })).violation).toBeDefined();
});

test("the timeout of a change of the members does not depend on the wall clock", async () => {
  let offsetMs = 0;
  const delaysMs: number[] = [];
  const clock: Clock = {
    ...processClock,
    nowMs: () => Date.now() + (offsetMs += 3_600_000),
    after: (delayMs, run) => {
      delaysMs.push(delayMs);
      return processClock.after(delayMs, run);
    },
  };
  const disks = new Map([
    [1, createMemoryDisk()],
    [2, createMemoryDisk()],
  ]);
  const members = { voters: [1], observers: [2] };
  const replicas = await startAll(disks, { members, clock, machine: () => new Sum() });
  for (const replica of replicas) await replica.read(() => undefined);
  await replicas[0]?.reconfigure({ voters: [1, 2], observers: [] }, { timeoutMs: 600_000 });
  expect(delaysMs).toHaveLength(2);
  expect(Math.min(...delaysMs)).toBeGreaterThan(300_000);
  for (const replica of replicas) await replica.close();
});
