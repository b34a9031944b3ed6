import { collectWarnings } from "@tutti/testkit";
import { expect, test, vi } from "vitest";
import { json, text } from "../../../src/index.ts";
import { createQueue, type ItemFailure } from "../../../src/recipes/index.ts";
import { isOldTarget } from "../../interop/target.ts";
import { aborted, codeOf, World } from "../world.ts";

const often = { interval: 2 };
const retry = { firstDelayMs: 0 };

async function openQueues(...items: readonly string[]) {
  const world = await World.open();
  const session = await world.session();
  const jobs = createQueue(session, "/jobs", { codec: text });
  const dead = createQueue(session, "/dead", { codec: text });
  await Promise.all(items.map((item) => jobs.put(item)));
  const failures: string[] = [];
  const onFailure = ({ bytes, attempt, outcome }: ItemFailure) =>
    void failures.push(`${Buffer.from(bytes).toString()} ${attempt} ${outcome}`);
  /** Takes the first items with another session, which then ends. */
  const lose = async (count: number): Promise<void> => {
    const dying = await world.session();
    for (let left = count; left > 0; left -= 1) await createQueue(dying, "/jobs").take();
    await dying.close();
  };
  return { world, session, jobs, dead, failures, lose, options: { retry, deadLetterQueue: dead, onFailure } };
}

test("a lost claim counts as an attempt, a release does not, and no count outlives its item", async () => {
  const { session, jobs, lose } = await openQueues("a", "b");
  for (const attempt of [2, 3]) {
    await lose(2);
    const item = await jobs.take();
    expect(item.attempt).toBe(attempt);
    await item.release();
  }
  await (await jobs.take()).retry();
  // Another client, such as kazoo, finishes the second item.
  await session.delete("/jobs/entries/entry-100-0000000001");
  const item = await jobs.take();
  await item.done();
  expect([item.data, item.attempt, await session.children("/jobs/taken")]).toEqual(["a", 4, []]);
});

test("items that throw, hang or cannot be decoded become dead letters, and stop no other", async () => {
  const { session, jobs, dead, failures, options } = await openQueues("throws", "hangs", "final", "good");
  await createQueue(session, "/jobs").put(Uint8Array.of(255));
  const signals: AbortSignal[] = [];
  const isRetryable = (error: unknown) => !String(error).includes("final");
  await using _ = jobs.consume(
    { ...options, concurrency: 2, recordTimeoutMs: 20, retry: { ...retry, attemptsMax: 2, isRetryable } },
    ({ data, signal }) => {
      if (data === "hangs") return (signals.push(signal), aborted(signal).then(() => signal.throwIfAborted()));
      if (data !== "good") throw new Error(data);
      return undefined;
    },
  );
  await expect
    .poll(() => failures.toSorted(), often)
    .toEqual([
      "final 1 dead-letter",
      "hangs 1 retry",
      "hangs 2 dead-letter",
      "throws 1 retry",
      "throws 2 dead-letter",
      "\uFFFD 1 dead-letter",
    ]);
  expect([await jobs.count(), await dead.count(), signals.map((one) => one.aborted)]).toEqual([0, 4, [true, true]]);
});

test("without a queue for dead letters, a failed item stays, until a consumer has one", async () => {
  const { jobs, dead, options } = await openQueues("bad", "good");
  const seen: string[] = [];
  const handle = ({ data }: { data: string }) => {
    seen.push(data);
    if (data === "bad") throw new Error("no address");
  };
  const warnings = await collectWarnings(async () => {
    await using _ = jobs.consume({ retry: { attemptsMax: 1 } }, handle);
    await jobs.put("later");
    await expect.poll(() => seen, often).toEqual(["bad", "good", "later"]);
  });
  expect([warnings, await jobs.count()]).toEqual([[expect.stringMatching(/deadLetterQueue: no address/)], 1]);
  await using _ = jobs.consume({ ...options, retry: { attemptsMax: 1 } }, handle);
  expect((await dead.take()).data).toBe("bad");
});

test("after lost claims, the last attempt runs alone, and an item without attempts is not handled", async () => {
  const { jobs, failures, lose, options } = await openQueues("fatal", "suspect", "a", "b");
  await lose(1);
  for (let count = 0; count < 2; count += 1) await lose(2);
  await jobs.put("first", { priority: 1 });
  const events: string[] = [];
  await using _ = jobs.consume({ ...options, concurrency: 4 }, async ({ data }) => {
    events.push(data);
    for (let count = 0; count < 20; count += 1) await jobs.count();
    events.push(`${data} ends`);
  });
  await expect.poll(() => jobs.count(), often).toBe(0);
  expect(events.slice(0, 4)).toEqual(["first", "first ends", "suspect", "suspect ends"]);
  expect(failures).toEqual(["fatal 3 dead-letter"]);
});

test("close lets running items finish, also from a handler, and releases those that exceed its limit", async () => {
  const { jobs } = await openQueues("hangs", "closes", "waits");
  const consumer = jobs.consume({ concurrency: 2, shutdownTimeoutMs: 20 }, ({ data, signal }) =>
    data === "hangs" ? aborted(signal).then(() => Promise.reject(new Error("cut"))) : consumer.close(),
  );
  expect(await consumer.stopped).toBeUndefined();
  expect([await jobs.count(), await jobs.take()]).toMatchObject([2, { data: "hangs", attempt: 1 }]);
});

test("a consumer continues in a renewed session, and repeats the item that was running", async () => {
  const { world, jobs } = await openQueues("a");
  const link = await world.link({ renew: true });
  const signals: AbortSignal[] = [];
  await using _ = createQueue(link.session, "/jobs").consume({}, ({ attempt, signal }) => {
    signals.push(signal);
    return attempt === 1 ? aborted(signal) : undefined;
  });
  await expect.poll(() => signals.length, often).toBe(1);
  await link.timeOut();
  link.proxy.refuse(false);
  await expect.poll(() => jobs.count(), often).toBe(0);
  expect(signals.map((one) => one.aborted)).toEqual([true, false]);
});

test("a queue for dead letters must be another one of the same session", async () => {
  const { world, jobs } = await openQueues();
  for (const deadLetterQueue of [jobs, createQueue(await world.session(), "/dead"), "/dead" as never])
    expect(() => jobs.consume({ deadLetterQueue }, () => undefined)).toThrow("with the same session");
});

test("an item that its codec rejects can still be ended", async () => {
  const { session, jobs } = await openQueues("{");
  const item = await createQueue(session, "/jobs", { codec: json() }).take();
  expect(await codeOf(Promise.resolve().then(() => item.data))).toBe("malformed-record");
  await item.done();
  expect(await jobs.count()).toBe(0);
});

test("a long queue is not listed for each item, and keeps its order while others put and take", async () => {
  const waiting = Array.from({ length: 150 }, (_, index) => `${index}`);
  const { world, session, jobs } = await openQueues(...waiting);
  const otherSession = await world.session();
  const other = createQueue(otherSession, "/jobs", { codec: text });
  const children = vi.spyOn(session, "children");
  for (let round = 0; round < 60; round += 1) {
    const isUrgent = round % 3 === 0;
    await other.put(`new ${round}`, { priority: isUrgent ? 1 : 100 });
    waiting.splice(isUrgent ? 0 : waiting.length, 0, `new ${round}`);
    // In an ensemble, the server of one session may not have applied the writes of the other yet.
    await Promise.all([session.sync("/jobs"), otherSession.sync("/jobs")]);
    const item = await (round % 7 === 6 ? other : jobs).take();
    expect(item.data).toBe(waiting.shift());
    await item.done();
  }
  // ZooKeeper 3.5 has no persistent watches, so there the client lists the entries after each change.
  if (!isOldTarget) expect(children.mock.calls.filter(([path]) => path === "/jobs/entries").length).toBeLessThan(10);
});
