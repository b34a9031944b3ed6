import { EventEmitter } from "eventemitter3";
import { expect, test } from "vitest";
import type { CallLane } from "../../src/calls/call-lane.ts";
import { CallLoop } from "../../src/calls/call-loop.ts";
import { createSubmitter } from "../../src/calls/create-submitter.ts";

test.each([
  [{}, [2]],
  [{ timeoutMs: 1000 }, [1, 1]],
  [{ signal: new AbortController().signal }, [1, 1]],
])("after many short calls, two calls with the options %o form the batches %o", async (options, expected) => {
  const sizes: number[] = [];
  const lane: CallLane<object> = {
    isSerialized: false,
    slotCount: () => 2,
    prepare: (fn) => fn,
    forget: () => undefined,
    run(batch) {
      sizes.push(batch.length);
      const answers = batch.map(() => ({ kind: "value", value: 0 }) as const);
      return { end: Promise.resolve({ answers, ranMs: 0 }), abandon: () => undefined };
    },
  };
  const loop = new CallLoop(lane, new EventEmitter());
  const call = { code: {}, taken: loop.arguments.take([]) };
  for (let count = 0; count < 300; count += 1) await loop.start(call, {}).result;
  sizes.length = 0;
  await Promise.all([loop.start(call, options).result, loop.start(call, options).result]);
  expect(sizes).toEqual(expected);
});

test.for(["timeoutMs", "runTimeoutMs"])("items with %s go in batches, with one note of a start", async (option) => {
  const batches: unknown[][] = [];
  const lane: CallLane<object> = {
    isSerialized: false,
    slotCount: () => 1,
    prepare: (fn) => fn,
    forget: () => undefined,
    run(batch) {
      batches.push(batch.map(({ args, wantsStart }) => [args, wantsStart]));
      const answers = batch.flatMap(({ args }) => args.map((value) => ({ kind: "value", value }) as const));
      return { end: Promise.resolve({ answers, ranMs: 0 }), abandon: () => undefined };
    },
  };
  await createSubmitter(lane, new CallLoop(lane, new EventEmitter())).map([1, 2, 3, 4], String, { [option]: 60_000 });
  expect(batches).toEqual([[[[1], true]], [[[2, 3, 4], true]]]);
});
