import { strict as assert } from "node:assert";
import { createSimWorld, createTorment, type SimProcess, type SimWorld, type Torment } from "@tutti/consensus/sim";
import type { Prng } from "@tutti/stdx";
import { kafkaClient } from "../raw-batch.ts";
import type { Broker } from "../../src/broker/broker.ts";
import { visibleRecords } from "../../src/broker/visible-records.ts";
import { localBackend } from "../../src/client/local-backend.ts";
import type { Topic } from "../../src/client/topics.ts";
import { createTopicsApi } from "../../src/client/topics-api.ts";
import type { TopicsMember } from "../../src/cluster/topics-member.ts";
import { TopicsError } from "../../src/index.ts";
import { numberedBatch } from "./numbered-batch.ts";
import { SimMember } from "./sim-member.ts";

const durationMs = 1500;
const healMs = 10_000;
const answerMsMax = 150;
const settings = { "segment.bytes": 2000 };
const pair = ["left", "right"] as const;

/** Facts that a client has learned, and that must stay true. */
interface Witness {
  /** Sequences that are acknowledged, with their offsets. */
  readonly offsets: number[];
  /** Values of transactions that have succeeded. */
  readonly transactions: string[];
  committedOffset: number;
}

interface Ensemble {
  readonly world: SimWorld;
  readonly members: ReadonlyMap<number, SimMember>;
  readonly torment: Torment;
  readonly wipes: () => number;
}

export interface MembersReport {
  readonly acknowledged: number;
  readonly transactions: number;
  /** Times that a member copied records, because the log of the ensemble no longer had them. */
  readonly copies: number;
  readonly terms: number;
  /** Disks that were replaced with all records. */
  readonly wipes: number;
}

function createEnsemble(seed: number): Ensemble {
  const ids = [1, 2, 3];
  const members = new Map<number, SimMember>();
  let wipes = 0;
  const world = createSimWorld({
    seed,
    ids,
    main: (process) => void members.get(process.id)?.main(process),
    onFact: (id, fact) => {
      // A member that copies records is no replacement for another disk yet. The log of the ensemble is wiped in any case.
      const others = [...members.values()].filter((member) => member.id !== id);
      if (fact !== "has a new disk" || !others.every(({ member }) => member?.leader !== undefined)) return;
      members.get(id)?.wipe();
      wipes += 1;
    },
  });
  const shape = world.chance(1);
  const tuning = { snapshotEntries: 3 + shape.nextBelow(40), retainedEntriesMax: shape.nextBelow(20) };
  const torment: Torment = createTorment({
    world,
    members: { voters: ids, observers: [] },
    statusOf: (id) => members.get(id)?.member?.status,
    endMs: durationMs,
    losesFiles: true,
  });
  for (const id of ids) {
    const onStopped = (process: SimProcess): void => torment.restartSoon(process);
    members.set(id, new SimMember({ id, world, members, tuning, chance: world.chance(50 + id), onStopped }));
  }
  return { world, members, torment, wipes: () => wipes };
}

/** Runs a request on any broker. Rejects if it is refused, and if there is no answer in time. */
async function ask<T>({ world, members }: Ensemble, chance: Prng, run: (broker: Broker) => Promise<T>): Promise<T> {
  const brokers = [...members.values()].flatMap(({ member }) => member?.broker ?? []);
  const broker = brokers[chance.nextBelow(Math.max(1, brokers.length))];
  return new Promise<T>((resolve, reject) => {
    world.after(answerMsMax, () => reject(new TopicsError("not-leader", "no answer")));
    if (broker !== undefined) run(broker).then(resolve, reject);
  });
}

/** Sends numbers in order, and repeats each one until it is acknowledged, as an idempotent producer does. */
async function sendNumbers(ensemble: Ensemble, witness: Witness, isOver: () => boolean): Promise<void> {
  const chance = ensemble.world.chance(60);
  while (!isOver()) {
    const sequence = witness.offsets.length;
    try {
      const { baseOffset } = await ask(ensemble, chance, (broker) =>
        broker.append({ topic: "numbers", partition: 0 }, numberedBatch(sequence, broker.nowMs), kafkaClient),
      );
      witness.offsets.push(baseOffset);
    } catch (thrown) {
      judgeRefusal(thrown);
      if (thrown instanceof TopicsError && thrown.code === "unknown-topic") await createNumbers(ensemble, chance);
    }
  }
}

async function createNumbers(ensemble: Ensemble, chance: Prng): Promise<void> {
  await ask(ensemble, chance, (broker) => broker.createTopic("numbers", { partitions: 1, settings })).catch(
    judgeRefusal,
  );
}

/** Errors that a client may get while the leader changes. */
const expectedCodes: ReadonlySet<string> = new Set([
  "not-leader",
  "unknown-topic",
  "topic-exists",
  "closed",
  // A request that was slow has opened another producer.
  "producer-fenced",
]);

function judgeRefusal(thrown: unknown): void {
  if (!(thrown instanceof TopicsError) || !expectedCodes.has(thrown.code)) throw thrown;
}

/** Commits offsets, and creates and deletes a topic. */
async function changeOthers(ensemble: Ensemble, witness: Witness, isOver: () => boolean): Promise<void> {
  const chance = ensemble.world.chance(61);
  for (let round = 0; !isOver(); round += 1) {
    const offset = witness.committedOffset + 1;
    const commit = { topic: "numbers", partition: 0, offset, metadata: "" };
    try {
      await ask(ensemble, chance, (broker) => broker.groups.commit("group", [commit]));
      witness.committedOffset = offset;
      if (round % 3 === 0) {
        await ask(ensemble, chance, (broker) => broker.createTopic("brief", { partitions: 2, settings }));
      }
      const place = { topic: "brief", partition: round % 2 };
      await ask(ensemble, chance, (broker) => broker.append(place, numberedBatch(-1, broker.nowMs), kafkaClient));
      if (round % 3 === 2) await ask(ensemble, chance, (broker) => broker.deleteTopic("brief"));
    } catch (thrown) {
      judgeRefusal(thrown);
    }
  }
}

/** Sends records to two topics in transactions. Continues with a new producer after an error. */
async function sendPairs(ensemble: Ensemble, witness: Witness, isOver: () => boolean): Promise<void> {
  const chance = ensemble.world.chance(62);
  let run: ((value: string) => Promise<void>) | undefined;
  for (let round = 0; !isOver(); round += 1) {
    try {
      run ??= await ask(ensemble, chance, async (broker) => {
        const api = createTopicsApi(
          localBackend(broker, { warn: () => undefined, logger: undefined }, () => broker.close()),
          () => [],
        );
        const topics: Topic[] = [];
        for (const name of pair) topics.push(await api.openTopic(name, { settings }));
        const producer = await api.openProducer("pairs");
        return (value) =>
          producer.transact(async (transaction) => {
            for (const topic of topics) await transaction.send(topic, { value });
          });
      });
      const send = run;
      await ask(ensemble, chance, () => send(`${round}`));
      witness.transactions.push(`${round}`);
    } catch (thrown) {
      run = undefined;
      judgeRefusal(thrown);
    }
  }
}

/** Returns the committed records of a topic. */
async function valuesOf(member: TopicsMember, topic: string): Promise<readonly string[]> {
  const partition = member.table.findPartition({ topic, partition: 0 });
  const values: string[] = [];
  for (let offset = 0; partition !== undefined && offset < partition.endFor("committed");) {
    const { records, nextOffset } = visibleRecords(
      await partition.fetch(offset, 100_000, "committed"),
      offset,
      partition.name,
    );
    for (const { value } of records) values.push(new TextDecoder().decode(value ?? undefined));
    offset = nextOffset;
  }
  return values;
}

function stateOf(member: TopicsMember): unknown {
  return member.table.partitions().map(({ name, topicId, log }) => ({ name, topicId, state: log.state.store() }));
}

async function judge(healed: readonly TopicsMember[], witness: Witness): Promise<void> {
  const [first] = healed;
  assert.ok(first !== undefined, "nobody is left");
  const numbers = await valuesOf(first, "numbers");
  const expected = numbers.map((_, index) => `${index}`);
  assert.deepEqual(numbers, expected, "a gap or a double");
  assert.ok(numbers.length >= witness.offsets.length, `${witness.offsets.length} acknowledged, ${numbers.length} left`);
  assert.deepEqual(
    witness.offsets.map(String),
    expected.slice(0, witness.offsets.length),
    "a wrong offset was answered",
  );
  const [left, right] = await Promise.all(pair.map((name) => valuesOf(first, name)));
  assert.deepEqual(left, right, "a transaction is half there");
  assert.equal(new Set(left).size, left?.length, "a transaction is there twice");
  const lost = witness.transactions.filter((value) => left?.includes(value) !== true);
  assert.deepEqual(lost, [], "transactions are lost");
  for (const other of healed.slice(1)) {
    for (const topic of ["numbers", ...pair]) {
      assert.deepEqual(await valuesOf(other, topic), await valuesOf(first, topic), `${topic} differs between members`);
    }
  }
  const broker = healed.flatMap((member) => member.broker ?? [])[0];
  const offset = broker?.groups.offsetOf("group", { topic: "numbers", partition: 0 })?.offset ?? -1;
  assert.ok(offset >= witness.committedOffset, `the group is back at ${offset} from ${witness.committedOffset}`);
}

/**
 * Runs an ensemble with faults of machines, disks and the network. Then all that are healed must have the same records: those
 * that were acknowledged, in order, and none twice.
 */
export async function simulateMembers(seed: number): Promise<MembersReport> {
  const ensemble = createEnsemble(seed);
  const { world, members, torment } = ensemble;
  const witness: Witness = { offsets: [], transactions: [], committedOffset: -1 };
  let isOver = false;
  for (const id of world.ids) world.start(id);
  torment.start();
  const clients = Promise.all([
    sendNumbers(ensemble, witness, () => isOver),
    sendPairs(ensemble, witness, () => isOver),
    changeOthers(ensemble, witness, () => isOver),
  ]).catch((thrown: unknown) => world.fail(thrown));
  await world.run(durationMs);
  const core = torment.heal();
  const before = witness.offsets.length;
  const goesOn = await world.run(durationMs + healMs, () => witness.offsets.length > before + 3);
  assert.ok(goesOn, "the ensemble does not serve clients after it was healed");
  isOver = true;
  await world.run(world.nowMs + 2 * answerMsMax);
  await clients;
  const healedMembers = (): readonly TopicsMember[] => core.flatMap((id) => members.get(id)?.member ?? []);
  const isSame = (): boolean => {
    const states = healedMembers().map((member) =>
      JSON.stringify([member.status?.applied.toString(), stateOf(member)]),
    );
    return states.length === core.length && new Set(states).size === 1 && healedMembers().some(({ broker }) => broker);
  };
  assert.ok(await world.run(world.nowMs + healMs, isSame), "the members do not get the same state");
  await judge(healedMembers(), witness);
  const terms = Math.max(...healedMembers().map(({ leader }) => leader?.term ?? 0));
  const copies = [...members.values()].reduce((sum, member) => sum + member.copies, 0);
  return {
    acknowledged: witness.offsets.length,
    transactions: witness.transactions.length,
    copies,
    terms,
    wipes: ensemble.wipes(),
  };
}
