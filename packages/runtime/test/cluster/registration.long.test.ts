import { freePorts, eventually } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { startClusterExecutor, startWorker, type ClusterAddress } from "../../src/cluster/index.ts";
import type { JobGraph } from "../../src/index.ts";
import { startLocalCluster } from "./local-cluster.ts";

const module = { specifier: "tasks", url: new URL("../executor/tasks.ts", import.meta.url).href };

function jobOf(rows: readonly number[]): JobGraph {
  const inputs = [{ kind: "rows", partitions: [rows] }] as const;
  const stage = { id: 0, name: "rows", exportName: "rows", partitionCount: 1, args: undefined, closures: [] };
  return { name: "rows", stages: [{ ...stage, module, inputs }] };
}

async function startWorkerOf(master: ClusterAddress): Promise<string[]> {
  const lines: string[] = [];
  const worker = await startWorker({ master, slotCount: 1, onEvent: (line) => lines.push(line) });
  onTestFinished(() => worker.close());
  return lines;
}

test("a program does not get the results that an earlier program left on a worker", async () => {
  const [port = 0] = await freePorts(1);
  const listen = { host: "127.0.0.1", port };
  await startWorkerOf(listen);
  const first = await startClusterExecutor({ listen });
  // The program ends after its task, and before it has told the worker to delete the output.
  const closed = new Promise((resolve) => first.events.once("taskFinished", () => resolve(first.close())));
  await first.run(jobOf([1])).catch(() => undefined);
  await closed;
  await using second = await startClusterExecutor({ listen });
  expect((await second.run(jobOf([2]))).partitions).toEqual([[2]]);
});

test("an elected master does not use the functions that an earlier program left on a worker", async () => {
  const [port = 0] = await freePorts(1);
  const listen = { host: "127.0.0.1", port };
  const mapped = (fn: (row: number) => number): JobGraph => {
    const { name, stages } = jobOf([1]);
    return { name, stages: stages.map((stage) => ({ ...stage, exportName: "mapRows", closures: [fn] })) };
  };
  await startWorkerOf(listen);
  const first = await startClusterExecutor({ listen });
  const closed = new Promise((resolve) => first.events.once("taskFinished", () => resolve(first.close())));
  await first.run(mapped((row) => row + 10)).catch(() => undefined);
  await closed;
  const cluster = await startLocalCluster({ master: { listen }, workerCount: 0 });
  onTestFinished(() => cluster.close());
  const driver = await cluster.comeBack();
  expect((await driver.run(mapped((row) => row + 20))).partitions).toEqual([[21]]);
});

test("a worker of an earlier program and a new worker get different names", async () => {
  const [port = 0] = await freePorts(1);
  const listen = { host: "127.0.0.1", port };
  const logs = [await startWorkerOf(listen)];
  await (await startClusterExecutor({ listen })).close();
  logs.push(await startWorkerOf(listen));
  await using second = await startClusterExecutor({ listen, workersMin: 2, workerWaitMs: 10_000 });
  expect(second.slotCount).toBe(2);
  await eventually(() =>
    expect(logs.map((lines) => lines.at(-1) ?? "").toSorted()).toEqual(["registered as w1", "registered as w2"]),
  );
});

test("a worker that has the address of an elected master does not take the name of another worker", async () => {
  const cluster = await startLocalCluster();
  onTestFinished(() => cluster.close());
  const [host = "", port] = (await cluster.report()).master.split(":");
  await startWorkerOf({ host, port: Number(port) });
  await eventually(async () => {
    const { workers } = await cluster.report();
    expect(workers.map(({ worker }) => worker).toSorted()).toEqual(["t1w1", "w0", "w1"]);
  });
});

test("members that advertise port 0 are reached on the port on which they listen", async () => {
  const advertise = { host: "127.0.0.1", port: 0 };
  const cluster = await startLocalCluster({ master: { advertise }, worker: { advertise }, workerCount: 1 });
  onTestFinished(() => cluster.close());
  await eventually(async () =>
    expect((await cluster.report()).workers).toMatchObject([{ address: expect.stringMatching(/:[1-9]/) as string }]),
  );
});
