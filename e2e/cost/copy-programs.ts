// The programs that pay most for copies of arguments, variables and rows, and for rows that an action stores.
import { inContext } from "./in-context.ts";
import type { Program } from "./run-program.ts";

const buffersOnThreads: Program = async () => {
  const { createExecutor } = await import("@tutti/runtime");
  const executor = createExecutor({ threads: 2 });
  const images = Array.from({ length: 200 }, (_, index) => Buffer.alloc(1_000_000, index));
  const firstBytes = await executor.map(images, (image) => image[0]!);
  await executor.close();
  return firstBytes.reduce((sum, byte) => sum + byte);
};

const capturedWeights: Program = inContext({}, async (tutti) => {
  const weights = new Float64Array(10_000_000).fill(1);
  let total = 0;
  for (let round = 0; round < 4; round += 1)
    total += await tutti
      .range(100)
      .map((index) => weights[index + round]!)
      .sum();
  return total;
});

/** A `WeakMap` can hide code, so a function that reads one gets copies of the cached rows. */
export const discounts: WeakMap<object, number> = new WeakMap();

const hiddenCode: Program = inContext({}, async (tutti) => {
  const orders = tutti
    .range(200_000)
    .map((id) => ({ id, name: `item ${id}`, price: id % 997 }))
    .cache();
  let total = 0;
  for (let round = 0; round < 15; round += 1)
    total += await orders.map((order) => discounts.get(order) ?? order.price).sum();
  return total;
});

const readTwice: Program = inContext({ threads: 2 }, (tutti) => {
  const orders = tutti.range(500_000).map((id) => ({ id, name: `item ${id}`, price: id % 997 }));
  return orders
    .filter(({ price }) => price < 2)
    .union(orders.filter(({ price }) => price > 995))
    .count();
});

const histogram: Program = inContext({}, async (tutti) => {
  const prices = tutti.range(3_000_000).map((id) => (id % 1000) / 2);
  return JSON.stringify(await prices.histogram(4));
});

export const copyPrograms: Readonly<Record<string, Program>> = {
  "copies: a map of large buffers": buffersOnThreads,
  "copies: a captured typed array in process": capturedWeights,
  "copies: cached rows for hidden code": hiddenCode,
  "stored rows: an RDD that is read twice": readTwice,
  "stored rows: a histogram": histogram,
};
