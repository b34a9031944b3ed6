import { setImmediate } from "node:timers/promises";
import type { TaskContext, TaskOutput } from "../../src/index.ts";
import { runNative } from "../../src/internal.ts";

/** Runs a native call that ends some turns after it is interrupted. The argument counts started and finished calls. */
export async function callNative({ args }: TaskContext): Promise<TaskOutput> {
  const counts = args as Int32Array;
  const interrupted = Promise.withResolvers<void>();
  await runNative(
    async () => {
      Atomics.add(counts, 0, 1);
      await interrupted.promise;
      for (let turn = 0; turn < 100; turn += 1) await setImmediate();
      Atomics.add(counts, 1, 1);
    },
    { interrupt: interrupted.resolve },
  );
  return { slices: [[]], rowCount: 0 };
}

/** Throws an error that nothing catches. */
export async function throwOutside(): Promise<TaskOutput> {
  setTimeout(() => {
    throw new Error("thrown outside of the task");
  }, 0);
  return await new Promise<never>(() => undefined);
}

/** Exits during a native call. */
export async function exitInside(): Promise<TaskOutput> {
  await runNative(async () => {
    await setImmediate();
    process.exit(7);
  });
  return { slices: [[]], rowCount: 0 };
}
