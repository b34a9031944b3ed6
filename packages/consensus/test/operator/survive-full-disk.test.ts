import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { surviveFullDisk } from "../../src/operator/survive-full-disk.ts";

function createRun() {
  const { promise: stopped, resolve: stop } = Promise.withResolvers<unknown>();
  return { users: "old", stopped, stop, close: async () => stop(undefined) };
}

test("a change that is in progress during a restart reaches the next run", async () => {
  const [first, second] = [createRun(), createRun()];
  const [started, recovered] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const runs = surviveFullDisk(first, {
    start: async () => (started.resolve(), second),
    logger: { info: () => recovered.resolve(), warn: () => undefined, error: () => undefined },
  });
  first.stop(new Error("ENOSPC: no space left on device"));
  await runs.change("users", async (run) => {
    await started.promise;
    await nextTurn();
    run.users = "new";
  });
  await recovered.promise;
  expect(second.users).toBe("new");
  await runs.close();
});
