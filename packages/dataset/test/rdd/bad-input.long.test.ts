import { describe, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { refusal, testBadInput } from "./bad-input.ts";
import { createContextOnWorkers } from "./on-workers.ts";

describe("on three worker processes", () => {
  testBadInput(createContextOnWorkers);
});

describe("on two threads", () => {
  testBadInput(() => createContext({ threads: 2 }));
});

test("an endless function costs its thread, but does not stop the program", async () => {
  const tutti = createContext({ threads: 1 });
  const endless = tutti.parallelize([1]).map((x) => {
    for (;;) if (x !== 1) return x;
  });
  expect(await refusal(() => endless.collect({ timeoutMs: 50 }))).toMatchObject({ code: "timeout" });
  expect(await tutti.parallelize([1, 2]).count()).toBe(2);
  await tutti.close();
});

test("a lost thread is replaced, and a task that always kills its thread fails the job", async () => {
  const tutti = createContext({ threads: 2 });
  const deadly = tutti.parallelize([1, 2, 3], { partitionCount: 3 }).map((x) => (x === 2 ? process.exit(1) : x));
  const error = await refusal(() => deadly.collect());
  expect(error).toMatchObject({ code: "worker-lost" });
  expect(error.message).toContain("4 attempts");
  expect(await tutti.parallelize([1, 2, 3]).count()).toBe(3);
  await tutti.close();
});
