import { afterAll, describe, expect, test } from "vitest";
import {
  broadcast,
  createInProcessExecutor,
  createThreadExecutor,
  type AnyFunction,
  type JobGraph,
} from "../../src/index.ts";

const module = { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href };

/** Creates a job that maps the numbers 0 to 3, one per task. */
function mapping(fn: AnyFunction): JobGraph {
  const inputs = [{ kind: "rows", partitions: [[0], [1], [2], [3]] }] as const;
  const stage = { id: 0, name: "map", partitionCount: 4, inputs, module, exportName: "mapRows", args: undefined };
  return { name: "job", stages: [{ ...stage, closures: [fn] }] };
}

const inProcess = createInProcessExecutor();
const onThreads = createThreadExecutor({ threadsMax: 2 });
afterAll(() => Promise.all([inProcess.close(), onThreads.close()]));

describe.each([
  { place: "in process", executor: inProcess },
  { place: "on threads", executor: onThreads },
])("$place", ({ executor }) => {
  const run = async (fn: AnyFunction): Promise<unknown[]> => (await executor.run(mapping(fn))).partitions.flat();

  test.each([
    ["a Map", new Map([[2, "two"]])],
    ["undefined", undefined],
    ["a text", "z\u00e9\ud800"],
    ["typed numbers", new Float64Array([0.5, -0, NaN])],
    ["bytes", Buffer.from("abc")],
  ])("%s arrives in tasks as it is", async (_, value) => {
    const sent = broadcast(value);
    expect(await run(() => sent.value)).toEqual([value, value, value, value]);
    expect(await run(() => sent.get())).toEqual([value, value, value, value]);
    sent.destroy();
  });

  test("functions that share a broadcast see one value", async () => {
    const sent = broadcast({ factor: 3 });
    const scale = (x: number): number => x * sent.value.factor;
    expect(await run((x: number) => [scale(x), sent.value.factor])).toEqual([0, 3, 6, 9].map((one) => [one, 3]));
    sent.destroy();
  });

  test("a broadcast is sent again after unpersist, and refused with its path after destroy", async () => {
    const sent = broadcast([1, 2, 3]);
    const fn = (x: number): number | undefined => sent.value[x];
    expect(await run(fn)).toEqual([1, 2, 3, undefined]);
    sent.unpersist();
    sent.unpersist();
    expect(await run(fn)).toEqual([1, 2, 3, undefined]);
    sent.destroy();
    sent.destroy();
    await expect(run(fn)).rejects.toMatchObject({ code: "invalid-argument" });
    await expect(run(fn)).rejects.toThrow("the broadcast was destroyed: no job can use it (function fn -> sent)");
    expect(() => sent.value).toThrow("the broadcast was destroyed");
  });
});

test("a running job keeps a broadcast that the program destroys, and cannot destroy it itself", async () => {
  const sent = broadcast("there");
  const freeing = mapping(() => sent.destroy());
  await expect(onThreads.run(freeing)).rejects.toThrow("not by a task");
  const running = onThreads.run(mapping(() => sent.value));
  sent.destroy();
  expect((await running).partitions.flat()).toEqual(["there", "there", "there", "there"]);
});

test("a broadcast of a value that cannot travel is refused at once", () => {
  class Point {
    readonly x = 1;
  }
  expect(() => broadcast(new Point())).toThrow(expect.objectContaining({ code: "cannot-travel" }));
  expect(() => broadcast([() => 1])).toThrow(expect.objectContaining({ code: "cannot-travel" }));
});

test("a thread decodes a broadcast once, for all tasks and jobs", async () => {
  const executor = createThreadExecutor({ threadsMax: 1 });
  const sent = broadcast({ count: 0 });
  // A broadcast value must not be changed. The change only shows that the function gets the same object.
  const fn = (): number => (sent.value.count += 1);
  await executor.run(mapping(fn));
  expect((await executor.run(mapping(fn))).partitions.flat()).toEqual([5, 6, 7, 8]);
  sent.unpersist();
  expect((await executor.run(mapping(fn))).partitions.flat()).toEqual([1, 2, 3, 4]);
  await executor.close();
});

test("a broadcast takes a proxy, also beside an object that it holds twice", async () => {
  const unit = { name: "kg" };
  const settings = broadcast({ limits: new Proxy({ weight: 5 }, {}), input: unit, output: unit });
  expect(await onThreads.submit(() => settings.value.limits.weight)).toBe(5);
});
