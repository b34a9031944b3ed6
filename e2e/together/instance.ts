// One instance of the suite: node instance.ts ID SERVERS ADDRESS… Each of its partitions has an actor, whose stream it
// reads under a timeout. It stores each message in the ledger, and keeps a copy of that. A wrong outcome ends it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type ConsensusError, connectMachine } from "../../packages/consensus/src/client/index.ts";
import { connect } from "../../packages/coord/src/index.ts";
import { joinPartitions, type Lease, type Partitions } from "../../packages/coord/src/recipes/index.ts";
import { type Actor, createPool, type RuntimeError } from "../../packages/runtime/src/index.ts";
import { Counter } from "./counter.ts";
import { type Ledger, LedgerCopy, type LedgerMachine } from "./ledger.ts";
import { serveJson } from "./serve-json.ts";
import { measureUsage } from "./usage.ts";

export interface InstanceReport {
  readonly page: string;
  readonly copy: Ledger | undefined;
  readonly counts: Readonly<Record<keyof typeof counts, number>>;
}

/** Returns the position of the message; null if the ledger has not stored it. */
type Post = (message: number) => Promise<number | null>;

const [id = "", servers = "", ...addresses] = process.argv.slice(2);
const session = await connect(servers, { sessionTimeoutMs: 2000 });
const ledger = await connectMachine<LedgerMachine>(addresses, { timeoutMs: 60_000 });
const pool = createPool({ threads: 1, web: { port: 0 } });
const probe = await pool.spawn(Counter, 0);
const copy = new LedgerCopy();
const following = copy.follow(ledger);
const shards = new Map<string, Post>();
const counts = { actors: 0, lostLeases: 0, fencedCalls: 0, streams: 0, streamedValues: 0 };

async function readStreams(actor: Actor<Counter>, leaving: AbortSignal): Promise<void> {
  let latest = 0;
  for (; !leaving.aborted; counts.streams += 1) {
    let isFirst = true;
    try {
      for await (const position of actor.withOptions({ timeoutMs: 500 }).follow()) {
        assert.ok(isFirst ? position > latest : position === latest + 1, `a stream has ${position} after ${latest}`);
        [latest, isFirst] = [position, false];
        counts.streamedValues += 1;
      }
      assert.fail("a stream has ended without an error");
    } catch (thrown) {
      const { code } = thrown as RuntimeError;
      if (code !== "timeout" && !(code === "actor-closed" && leaving.aborted)) throw thrown;
    }
  }
}

async function run(partition: string, lease: Lease, leaving: AbortSignal): Promise<void> {
  const left = once(leaving, "abort");
  const token = Number(lease.fencingToken);
  const acceptFenced = async (thrown: ConsensusError): Promise<null> => {
    if ((thrown.cause as { readonly code?: string } | undefined)?.code !== "fenced") throw thrown;
    // After a pause, the rejection can arrive before the timer of the session has run.
    if (!lease.signal.aborted) await session.sync().catch(() => undefined);
    assert.ok(lease.signal.aborted, `the partition ${partition} has two owners`);
    counts.fencedCalls += 1;
    return null;
  };
  const count = await ledger.commands.claim(partition, token).catch(acceptFenced);
  if (count === null) return;
  const actor = await pool.spawn(Counter, count);
  const posts = new Set<Promise<unknown>>();
  const store: Post = async (message) => {
    const position = await actor.methods.next();
    return await ledger.commands.record(partition, token, { position, message }).then(() => position, acceptFenced);
  };
  assert.ok(!shards.has(partition), `the partition ${partition} runs beside itself`);
  shards.set(partition, (message) => {
    const post = store(message).finally(() => posts.delete(post));
    posts.add(post);
    return post;
  });
  const reading = readStreams(actor, leaving);
  await left;
  shards.delete(partition);
  await Promise.all([...posts, actor.close(), reading]);
  assert.equal(await actor.stopped, undefined);
  counts.actors += 1;
  counts.lostLeases += Number(lease.signal.aborted);
}

function join(): Promise<Partitions> {
  const onError = (error: unknown): void => void Promise.reject(error);
  return joinPartitions(session, "/counters", { id, partitions: 16, data: address, run, onError });
}

const address = await serveJson({
  "/post": ({ partition, messages }: { readonly partition: string; readonly messages: readonly number[] }) =>
    Promise.all(messages.map(async (message) => (await shards.get(partition)?.(message)) ?? null)),
  "/rejoin": async () => {
    await member.close();
    member = await join();
  },
  "/report": (): InstanceReport => ({ page: `http://127.0.0.1:${pool.webAddress!.port}`, copy: copy.state, counts }),
  "/usage": async () => [measureUsage(), await probe.methods.measure()],
});
const stopping = once(process, "SIGTERM");
let member = await join();
console.log(address);

await stopping;
await member.close();
await Promise.all([ledger.close(), following, pool.close(), session.close()]);
