import { readHeader } from "../../src/core/record-batch.ts";
import type { ProducerIdentity, TopicPartition } from "../../src/core/transaction.ts";
import { drawBatch } from "./draw-batch.ts";
import { drawCommit, drawMember, hasPendingOffsets } from "./group-steps.ts";
import { perSession, type Session, type Step } from "./session.ts";

interface Producer extends ProducerIdentity {
  /** null: it is only idempotent. */
  readonly transactionalId: string | null;
  /** True if it uses the versions in which each transaction has an epoch of its own (KIP-890). */
  readonly isModern: boolean;
  /** The last batch that each partition has accepted in this epoch. */
  readonly lastBatches: Map<string, Uint8Array>;
}

const producers = perSession(() => new Map<string | null, Producer>());
const timeoutMs = 600_000;

/** Waits until Kafka has written the markers of a transaction. */
async function settleTransaction(session: Session, name: string): Promise<void> {
  await session.until("a transaction has ended", async () => {
    const { transactions } = await session.ask("describeTransactions", { names: [name] });
    return transactions[0]?.state.startsWith("Prepare") === false;
  });
}

function note(session: Session, producer: Omit<Producer, "lastBatches">): void {
  session.alias(producer.producerId, "producer");
  producers(session).set(producer.transactionalId, { ...producer, lastBatches: new Map() });
}

async function initAs(session: Session, transactionalId: string | null): Promise<void> {
  const old = producers(session).get(transactionalId);
  const { producerId, producerEpoch } =
    old !== undefined && session.flag() ? old : { producerId: -1, producerEpoch: -1 };
  const faults = [{ timeoutMs: 0 }, { timeoutMs: 2e9 }, { transactionalId: "" }, { producerEpoch: 99 }];
  const request = { transactionalId, timeoutMs, producerId, producerEpoch, ...session.mostly<object>({}, ...faults) };
  const begun = await session.send("initProducer", request);
  if (begun?.error === 0) note(session, { ...begun, transactionalId, isModern: old?.isModern ?? session.flag() });
  // Kafka lets even a fenced producer abort the open transaction. A new producer does so on both servers.
  else if (request.producerEpoch === 99) {
    const fresh = await session.send("initProducer", { transactionalId, timeoutMs, producerId: -1, producerEpoch: -1 });
    if (fresh?.error === 0) note(session, { ...fresh, transactionalId, isModern: old?.isModern ?? false });
  }
}

export const initProducer: Step = (session) => initAs(session, session.mostly<string | null>(session.name("p"), null));

/** Runs a step with a transactional producer, whose identity is sometimes wrong. Starts the producer instead if it is new. */
function withProducer(
  run: (session: Session, producer: Producer & { readonly transactionalId: string }) => Promise<unknown>,
): Step {
  return (session) => {
    const transactionalId = session.name("p");
    const producer = producers(session).get(transactionalId);
    if (producer === undefined) return initAs(session, transactionalId);
    const faults = [
      { producerEpoch: producer.producerEpoch + 5 },
      { producerEpoch: Math.max(0, producer.producerEpoch - 1) },
      { transactionalId: session.name("stranger") },
    ];
    return run(session, { ...producer, transactionalId, ...session.mostly<object>({}, ...faults) });
  };
}

async function isOpenIn(
  session: Session,
  { producerId }: Producer,
  { topic, partition }: TopicPartition,
): Promise<boolean> {
  const { topics } = await session.ask("describeProducers", { topics: [{ topic, partitions: [partition] }] });
  return (topics[0]?.partitions[0]?.producers ?? []).some(
    (one) => one.producerId === producerId && one.transactionOffset >= 0,
  );
}

/** Sends the next batch. Unless it is `isPlain`, it may also repeat the last one, or skip a sequence. */
async function produceAs(session: Session, producer: Producer, place: TopicPartition, isPlain: boolean): Promise<void> {
  const { transactionalId, producerId, producerEpoch, lastBatches, isModern } = producer;
  const key = `${session.idOf(place.topic)} ${place.partition}`;
  const last = lastBatches.get(key);
  const next = last === undefined ? 0 : readHeader(last).baseSequence + readHeader(last).recordCount;
  const baseSequence = isPlain || last === undefined ? next : session.mostly(next, next + 9);
  const fresh = drawBatch(
    session,
    { producerId, producerEpoch, baseSequence, isTransactional: transactionalId !== null },
    true,
  );
  const isRepeated = !isPlain && !isModern && session.mostly(false, true);
  // Kafka remembers the sequence of a batch that it has rejected outside a transaction, and then rejects the right next one.
  const records =
    isRepeated && (transactionalId === null || (await isOpenIn(session, producer, place))) ? (last ?? fresh) : fresh;
  const version = session.version(
    "produce",
    transactionalId === null ? undefined : isModern ? [12, Infinity] : [0, 11],
  );
  const topics = [
    {
      topic: session.reference(place.topic, "produce", version),
      partitions: [{ partition: place.partition, records }],
    },
  ];
  const stored = await session.send("produce", { transactionalId, acks: -1, timeoutMs, topics }, version);
  if (stored?.topics[0]?.partitions[0]?.error === 0) lastBatches.set(key, records);
}

export const produceIdempotently: Step = (session) => {
  const producer = producers(session).get(null);
  return producer === undefined ? initAs(session, null) : produceAs(session, producer, session.place(), false);
};

export const produceInTransaction: Step = withProducer(async (session, producer) => {
  const place = session.place();
  if (producer.isModern || session.below(3) === 0) return produceAs(session, producer, place, producer.isModern);
  const version = session.version("addPartitions");
  const isCheck = version >= 4 && session.flag();
  const { transactionalId, producerId, producerEpoch } = producer;
  const topics = [{ topic: place.topic, partitions: session.mostly([place.partition], [place.partition, 8]) }];
  await session.send(
    "addPartitions",
    { transactions: [{ transactionalId, producerId, producerEpoch, isCheck, topics }] },
    version,
  );
  // Each added partition gets records. Kafka would also write a marker into an empty one, and all later offsets would differ.
  return produceAs(session, producer, place, true);
});

export const commitInTransaction: Step = withProducer(
  async (session, { transactionalId, producerId, producerEpoch, isModern }) => {
    const request = { transactionalId, producerId, producerEpoch, ...drawMember(session) };
    if (await hasPendingOffsets(session, request.group)) return;
    if (!isModern) await session.send("addOffsets", request);
    const version = session.version("commitInTransaction", isModern ? [5, Infinity] : [0, 4]);
    const topics = session.rows("commitInTransaction", version, ({ partition }) => drawCommit(session, partition));
    await session.send("commitInTransaction", { ...request, topics }, version);
  },
);

export const endTransaction: Step = withProducer(
  async (session, { transactionalId, producerId, producerEpoch, isModern }) => {
    const version = session.version("endTransaction", isModern ? [5, Infinity] : [0, 4]);
    const ended = await session.send(
      "endTransaction",
      { transactionalId, producerId, producerEpoch, isCommit: session.flag() },
      version,
    );
    await settleTransaction(session, transactionalId);
    const isNewEpoch =
      ended?.error === 0 && isModern && ended.producerEpoch !== producers(session).get(transactionalId)?.producerEpoch;
    if (isNewEpoch) note(session, { ...ended, transactionalId, isModern });
  },
);

export const describeTransactions: Step = (session) => {
  const kind = session.below(3);
  if (kind === 0) return session.send("describeTransactions", { names: [session.name("p", 3)] });
  if (kind === 1)
    return session.send("describeProducers", {
      topics: session.rows("describeProducers", 0, ({ partition }) => partition),
    });
  return session.send("listTransactions", {
    states: session.pick([[], ["Ongoing"], ["Empty", "CompleteAbort", "Odd"]]),
    producerIds: session.mostly([], [producers(session).get(session.name("p"))?.producerId ?? -1]),
    durationMs: session.mostly(-1, 1e9),
    pattern: session.pick([null, "", ".*p0", "p0", "("]),
  });
};
