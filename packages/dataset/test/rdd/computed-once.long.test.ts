import { globSync } from "node:fs";
import { scratchFolder } from "@tutti/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { createContext } from "../../src/index.ts";
import { testComputedOnce } from "./computed-once.ts";

const four = { partitionCount: 4 };

describe("on two threads", () => testComputedOnce(2));

test.each([0, 2])(
  "with %i threads, an action does not wait for the side effects of the one that has filled its cache",
  async (threads) => {
    await using tutti = createContext({ threads });
    const cached = tutti.range(40, four).coalesce(1).cache();
    const first = new AbortController();
    const endless = cached
      .flatMap(function* () {
        for (;;) yield 0;
      })
      .foreach(() => undefined, { signal: first.signal });
    expect(await cached.count()).toBe(40);
    first.abort();
    await expect(endless).rejects.toMatchObject({ code: "canceled" });
  },
);

test("a break saves the steps after the shuffle, and frees its files", async () => {
  const spillDirectory = scratchFolder();
  const tutti = createContext({ threads: 1, memoryBytesMax: 0, spillDirectory });
  onTestFinished(() => tutti.close());
  const files = () => globSync("*/[0-9]*", { cwd: spillDirectory, withFileTypes: true }).filter((one) => one.isFile());
  const calls = tutti.accumulator(0);
  for await (const _ of tutti
    .range(16, four)
    .repartition(4)
    .map(() => calls.add(1))
    .toLocalIterator()) {
    expect(files()).toHaveLength(4);
    break;
  }
  expect(calls.value()).toBe(4);
  expect(files()).toEqual([]);
});
