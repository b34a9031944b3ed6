import { expect, test } from "vitest";
import { createMutex } from "../src/index.ts";
import { waitAtMost } from "../src/wait-at-most.ts";

test("a mutex runs work in the order of the calls, also after a failure", async () => {
  const mutex = createMutex();
  const events: string[] = [];
  const release = await mutex.acquire();
  const failing = mutex.run(async () => {
    await new Promise(setImmediate);
    events.push("first");
    throw new Error("failed");
  });
  void mutex.run(() => events.push("second"));
  await new Promise(setImmediate);
  events.push("released");
  release();
  await mutex.settled();
  expect(events).toEqual(["released", "first", "second"]);
  await expect(failing).rejects.toThrow("failed");
});

test("waitAtMost settles as its work does, or with undefined if the work is late", async () => {
  expect(await waitAtMost(Promise.resolve(1), 60_000)).toBe(1);
  await expect(waitAtMost(Promise.reject(new Error("failed")), 60_000)).rejects.toThrow("failed");
  expect(await waitAtMost(new Promise(() => undefined), 1)).toBeUndefined();
});

test.each([false, true])("with unref: %s, waitAtMost leaves no timer that keeps the process alive", async (unref) => {
  const countTimers = (): number => process.getActiveResourcesInfo().filter((name) => name === "Timeout").length;
  const before = countTimers();
  const waiting = waitAtMost(Promise.resolve(), 60_000, { unref });
  expect(countTimers()).toBe(unref ? before : before + 1);
  await waiting;
  expect(countTimers()).toBe(before);
});
