import { expect, test } from "vitest";
import { RequestQueue } from "../../src/server/request-queue.ts";

const produce = Uint8Array.of(0, 0);
const fetch = Uint8Array.of(0, 1);

function createQueue() {
  const begun: PromiseWithResolvers<number>[] = [];
  const client = { answers: [] as unknown[], isReading: true, isPaused: false };
  const queue = new RequestQueue<number>({
    run: () => {
      const request = Promise.withResolvers<number>();
      begun.push(request);
      return request.promise;
    },
    send: (answer) => {
      client.answers.push(answer);
      return client.isReading;
    },
    onFailure: (thrown) => void client.answers.push(thrown),
    onFull: (isFull) => void (client.isPaused = isFull),
  });
  const finish = async (index: number) => begun[index]?.resolve(index);
  return { queue, begun, client, finish };
}

test("only requests of producers run at the same time, and all are answered in order", async () => {
  const { queue, begun, client, finish } = createQueue();
  for (const frame of [produce, produce, fetch, produce]) queue.add(frame);
  await finish(1);
  expect([begun.length, client.answers]).toEqual([2, []]);
  await finish(0);
  expect([begun.length, client.answers]).toEqual([3, [0, 1]]);
  await finish(2);
  expect(begun).toHaveLength(4);
});

test("a producer is paused while two large requests wait for the disk", async () => {
  const { queue, client, finish } = createQueue();
  queue.add(new Uint8Array(1_000_000));
  expect(client.isPaused).toBe(false);
  queue.add(new Uint8Array(1_000_000));
  expect(client.isPaused).toBe(true);
  await finish(0);
  expect(client.isPaused).toBe(false);
});

test("no request begins until a slow client has read its answers", async () => {
  const { queue, begun, client, finish } = createQueue();
  client.isReading = false;
  for (const frame of [fetch, fetch]) queue.add(frame);
  await finish(0);
  expect(begun).toHaveLength(1);
  queue.resume();
  expect(begun).toHaveLength(2);
});
