import fc from "fast-check";
import { expect, test } from "vitest";
import { createCallQueue, type CallBatch, type QueuedCall } from "../../src/core/call-queue.ts";

const plain = { attemptsMax: 4, retriesMax: 0 };
const idsOf = (batch: CallBatch | undefined): number[] => batch?.calls.map((call) => call.id) ?? [];

test("calls run one by one until their duration is known, then in batches that leave work for other workers", () => {
  const queue = createCallQueue({ slotCount: () => 2, callsMax: 1000 });
  for (let id = 0; id < 101; id += 1) queue.add({ ...plain, id });
  const first = queue.next();
  expect(idsOf(first)).toEqual([0]);
  queue.finished(first as CallBatch, 0.01);
  expect(idsOf(queue.next())).toHaveLength(50);
  expect(idsOf(queue.next())).toHaveLength(25);
});

test("long calls are not batched", () => {
  const queue = createCallQueue({ slotCount: () => 1, callsMax: 1000 });
  for (let id = 0; id < 10; id += 1) queue.add({ ...plain, id });
  queue.finished(queue.next() as CallBatch, 5);
  expect(idsOf(queue.next())).toEqual([1]);
});

test("a call whose worker was lost runs alone and first, and fails after its last attempt", () => {
  const queue = createCallQueue({ slotCount: () => 1, callsMax: 1000 });
  for (let id = 0; id < 20; id += 1) queue.add({ ...plain, id, attemptsMax: 2 });
  queue.finished(queue.next() as CallBatch, 0.01);
  const batch = queue.next() as CallBatch;
  expect(batch.calls.length).toBeGreaterThan(1);
  const [poison = -1, innocent = -1] = idsOf(batch);
  expect(batch.calls.map((call) => queue.lost(call.id))).not.toContain("failed");
  const again = queue.next() as CallBatch;
  expect(again.calls).toEqual([{ id: poison, count: 1, attempt: 1 }]);
  expect(queue.lost(poison)).toBe("failed");
  expect(queue.next()?.calls).toEqual([{ id: innocent, count: 1, attempt: 1 }]);
  expect(queue.succeeded(innocent)).toBe(true);
});

test("calls that were cut off from batches run next, in their order and as their first attempt", () => {
  const queue = createCallQueue({ slotCount: () => 2, callsMax: 1000 });
  for (let id = 0; id < 9; id += 1) queue.add({ ...plain, id });
  queue.finished(queue.next() as CallBatch, 0.01);
  const first = queue.next() as CallBatch;
  const second = queue.next() as CallBatch;
  queue.remove(3);
  expect(idsOf(queue.shorten(first, 1))).toEqual([1]);
  expect(idsOf(queue.shorten(second, 1))).toEqual([5]);
  expect(queue.next()?.calls).toEqual([2, 4, 6].map((id) => ({ id, count: 1, attempt: 0 })));
});

test("a call whose function failed is repeated up to its limit", () => {
  const queue = createCallQueue({ slotCount: () => 1, callsMax: 10 });
  queue.add({ ...plain, id: 7, retriesMax: 1 });
  expect(queue.next()?.calls).toEqual([{ id: 7, count: 1, attempt: 0 }]);
  expect(queue.failed(7)).toBe("again");
  expect(queue.next()?.calls).toEqual([{ id: 7, count: 1, attempt: 1 }]);
  expect(queue.failed(7)).toBe("failed");
  expect(queue.next()).toBeUndefined();
});

test("a full queue accepts a call when another one ends", () => {
  const queue = createCallQueue({ slotCount: () => 1, callsMax: 1 });
  expect(queue.add({ ...plain, id: 0 })).toBe(true);
  expect(queue.add({ ...plain, id: 1 })).toBe(false);
  queue.next();
  expect(queue.succeeded(0)).toBe(true);
  expect(queue.add({ ...plain, id: 1 })).toBe(true);
});

test("each call ends once or is removed, and never starts after its end", () => {
  const step = fc.record({
    what: fc.constantFrom("add", "next", "succeeded", "failed", "lost", "remove"),
    pick: fc.nat(1000),
    ms: fc.double({ min: 0, max: 5, noNaN: true }),
  });
  fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), fc.integer({ min: 1, max: 4 }), (steps, slotCount) => {
      const queue = createCallQueue({ slotCount: () => slotCount, callsMax: 50 });
      const open = new Set<number>();
      const running: number[] = [];
      let added = 0;
      const start = (batch: CallBatch | undefined, ms: number): void => {
        for (const { id } of batch?.calls ?? []) {
          expect(open.has(id)).toBe(true);
          expect(running).not.toContain(id);
          running.push(id);
        }
        if (batch !== undefined) queue.finished(batch, ms);
      };
      for (const { what, pick, ms } of steps) {
        if (what === "add") {
          const isTaken = queue.add({ id: added, attemptsMax: 2, retriesMax: 1 });
          expect(isTaken).toBe(open.size < 50);
          if (isTaken) open.add(added);
          added += 1;
        } else if (what === "next") start(queue.next(), ms);
        else if (running.length > 0) {
          const [id = -1] = running.splice(pick % running.length, 1);
          if (what === "remove") queue.remove(id);
          const fate = what === "failed" || what === "lost" ? queue[what](id) : undefined;
          if (what === "succeeded") expect(queue.succeeded(id)).toBe(true);
          if (fate !== "again") open.delete(id);
        }
      }
      // All calls that are open and not running can start.
      for (let batch = queue.next(); batch !== undefined; batch = queue.next()) start(batch, 0);
      expect(new Set(running)).toEqual(open);
    }),
  );
});

/** Returns a queue that has measured one call of each duration, and in which `calls` wait. */
function measuredQueue(durationsMs: readonly number[], calls: readonly Partial<QueuedCall>[], slotCount = 1) {
  const queue = createCallQueue({ slotCount: () => slotCount, callsMax: 1000 });
  for (const ms of durationsMs) queue.finished({ calls: [{ id: -1, count: 1, attempt: 0 }] }, ms);
  for (const [id, call] of calls.entries()) queue.add({ ...plain, id, ...call });
  return queue;
}
const plainCalls = (length: number) => Array.from({ length }, () => ({}));

test.each([
  [[0.25], 8],
  [[0], 256],
  [[0.125, 1], 5],
])("after calls of %j ms, a batch of about two milliseconds has %i calls", (durationsMs, size) => {
  expect(idsOf(measuredQueue(durationsMs, plainCalls(900)).next())).toHaveLength(size);
});

test("a few tiny calls go to one worker only if they are like the measured ones", () => {
  expect(idsOf(measuredQueue([0.01], plainCalls(8), 4).next(true))).toHaveLength(8);
  expect(idsOf(measuredQueue([0.01], plainCalls(8), 4).next())).toHaveLength(2);
});

test("a batch has calls of one group, and none beside a call that must run alone", () => {
  const overlapGroup = {};
  const queue = measuredQueue([0], [{ overlapGroup }, { overlapGroup }, {}, { isAlone: true }, {}, {}]);
  expect(queue.nextOverlapGroup()).toBe(overlapGroup);
  expect(Array.from({ length: 5 }, () => idsOf(queue.next()))).toEqual([[0, 1], [2], [3], [4, 5], []]);
  expect(queue.nextOverlapGroup()).toBeUndefined();
});

test("a call that has lost its worker overlaps with no other, until it is removed", () => {
  const overlapGroup = {};
  const queue = measuredQueue([], [{ overlapGroup }, { overlapGroup }]);
  queue.next();
  queue.lost(0);
  expect(queue.nextOverlapGroup()).toBeUndefined();
  queue.remove(0);
  expect(queue.nextOverlapGroup()).toBe(overlapGroup);
  expect(idsOf(queue.next())).toEqual([1]);
  expect([queue.lost(0), queue.failed(0), queue.succeeded(0)]).toEqual(["gone", "gone", false]);
});

test("the calls of a separated batch run one by one", () => {
  const queue = measuredQueue([0], plainCalls(3));
  const batch = queue.next() as CallBatch;
  queue.remove(1);
  queue.separate(batch);
  queue.shorten(batch, 0);
  expect([idsOf(queue.next()), idsOf(queue.next())]).toEqual([[0], [2]]);
});

test("a call that is repeated after a failure goes to the back of the queue", () => {
  const queue = measuredQueue([], [{ retriesMax: 1 }, {}]);
  queue.next();
  queue.failed(0);
  expect(idsOf(queue.next())).toEqual([1]);
});

test("waiting calls keep their order while a thousand others are added and removed", () => {
  const queue = measuredQueue([], plainCalls(4));
  queue.next();
  for (let id = 4; id < 1004; id += 1) {
    queue.add({ ...plain, id });
    queue.remove(id);
  }
  expect(Array.from({ length: 4 }, () => idsOf(queue.next()))).toEqual([[1], [2], [3], []]);
});

test("the last attempt of a call that has lost workers shares its worker with no later call", () => {
  const queue = measuredQueue([], [{ overlapGroup: {}, attemptsMax: 3 }]);
  const exclusive = [0, 1, 2].map(() => {
    const { isExclusive = false } = queue.next()!;
    queue.lost(0);
    return isExclusive;
  });
  expect(exclusive).toEqual([false, false, true]);
});

test("calls start by priority and then in their order, also after they were cut off from a batch", () => {
  const queue = measuredQueue([], [{}, { priority: 500 }, {}, {}]);
  queue.shorten(queue.next()!, 1);
  queue.add({ ...plain, id: 4, priority: 0 });
  expect([1, 2, 3, 4].flatMap(() => idsOf(queue.next()))).toEqual([4, 2, 3, 1]);
});

test("a slice is divided where a batch ends, and its items count for the shares of the workers", () => {
  const divisions: number[][] = [];
  const onDivide = (id: number, count: number): void => void divisions.push([id, count]);
  const queue = createCallQueue({ slotCount: () => 2, callsMax: 10, onDivide });
  queue.add({ ...plain, id: 0, count: 101 });
  queue.finished(queue.next()!, 0.001);
  const batch = queue.next()!;
  expect(batch.calls).toEqual([{ id: 1, count: 50, attempt: 0 }]);
  expect(queue.shorten(batch, 10).calls).toEqual([{ id: 1, count: 10, attempt: 0 }]);
  expect(queue.next()!.calls).toEqual([{ id: 11, count: 40, attempt: 0 }]);
  expect(divisions).toEqual([
    [0, 1],
    [1, 50],
    [1, 10],
  ]);
});
