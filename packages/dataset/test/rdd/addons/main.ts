// Stops functions inside an addon in the way that the argument names. The process must end normally.
import assert from "node:assert/strict";
import { createExecutor } from "@tutti/runtime";
import { eventually } from "@tutti/testkit";
import { infer } from "./infer.ts";

const way = process.argv[2];
const executor = createExecutor({ threads: 1, setup: way === "setup" ? [`${import.meta.dirname}/infer.ts`] : [] });
const words = new Int32Array(new SharedArrayBuffer(8));
const untilStarted = (count: number): Promise<unknown> =>
  eventually(() => assert.equal(Atomics.load(words, 0), count), 60_000);

if (way === "close" || way === "unawaited") {
  const call = executor
    .submit(way === "close" ? infer : async (own: Int32Array) => void infer(own), words)
    .catch(() => undefined);
  await untilStarted(1);
  await executor.close();
  await call;
} else {
  for (let count = 1; count <= (way === "bound" ? 5 : 1); count += 1) {
    const stop = new AbortController();
    const call = executor.withOptions({ signal: stop.signal }).submit(infer, words);
    await untilStarted(count);
    stop.abort();
    await assert.rejects(call, { code: "canceled" });
  }
  if (way === "bound") {
    await assert.rejects(
      executor.submit(() => 1),
      { code: "queue-full" },
    );
    Atomics.store(words, 1, 1);
  }
  assert.equal(await executor.submit(() => 1), 1);
  await executor.close();
}
console.log("survived");
