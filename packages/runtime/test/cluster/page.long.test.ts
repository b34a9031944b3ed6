import { execFile } from "node:child_process";
import { promisify } from "node:util";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { tutti } from "../browser/cluster-page.ts";
import { showJob } from "../../src/cluster/cli/show-report.ts";
import type { JobGraph, StreamReport } from "../../src/index.ts";
import { startLocalCluster, type LocalCluster, type LocalOptions } from "./local-cluster.ts";

const module = { specifier: "gated", url: new URL("./gated-tasks.ts", import.meta.url).href };

function gatedJob(name: string, args: { readonly directory: string; readonly gate?: string }): JobGraph {
  const inputs = [{ kind: "rows", partitions: [[1]] }] as const;
  return {
    name,
    stages: [{ id: 0, name, exportName: "gatedSum", partitionCount: 1, inputs, module, args, closures: [] }],
  };
}

async function start(master: LocalOptions["master"] = {}): Promise<LocalCluster> {
  const cluster = await startLocalCluster({
    workerCount: 1,
    master: { web: { host: "127.0.0.1", port: 0 }, ...master },
  });
  onTestFinished(() => cluster.close());
  return cluster;
}

const statesOn = async (cluster: LocalCluster) =>
  (await cluster.view()).jobs.rows.map(({ title, state }) => `${title} ${state}`);

test("a job waits for slots while calls use them, and then names its running task", async () => {
  const cluster = await start();
  const driver = await cluster.comeBack();
  const calls = driver.map([path.join(cluster.directory, "gate-calls")], (file) => {
    const { existsSync } = process.getBuiltinModule("node:fs");
    while (!existsSync(file)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  });
  await expect.poll(async () => (await cluster.view()).workers[0]?.busySlotCount).toBe(1);
  const result = driver.run(gatedJob("sums", { directory: cluster.directory, gate: "sums" }));
  const shown = async (): Promise<string[]> => [
    (await cluster.view()).jobs.rows[0]?.remark ?? "",
    (await cluster.report()).jobs.map((job) => showJob(job, 0)).join(""),
  ];
  await expect.poll(shown).toEqual(Array(2).fill(expect.stringContaining("waits for slots")));
  cluster.open("calls");
  await expect.poll(shown).toEqual(Array(2).fill(expect.stringContaining("stage 0, partition 0 on w0")));
  cluster.open("sums");
  await Promise.all([calls, result]);
});

test("a job whose driver ends between two masters is canceled, also in the event log", async () => {
  const cluster = await start({ driverLeaseMs: 3000 });
  const driver = await cluster.comeBack();
  await driver.run(gatedJob("sums", { directory: cluster.directory }));
  await expect.poll(() => statesOn(cluster)).toEqual(["sums succeeded"]);
  const result = driver.run(gatedJob("waits", { directory: cluster.directory, gate: "never" })).catch(() => undefined);
  await expect.poll(() => cluster.began()).toContain("waits.0");
  await cluster.restartMaster(async () => void (await Promise.all([driver.close(), result])));
  await expect.poll(() => statesOn(cluster)).toEqual(["waits canceled", "sums succeeded"]);
  expect((await cluster.report()).jobs).toMatchObject([
    { state: "succeeded", stages: [{ doneCount: 1 }] },
    { state: "canceled" },
  ]);
  expect(cluster.events().at(-1)).toMatchObject({ event: "jobRecorded", job: "j2", end: { outcome: "canceled" } });
});

test("a new cluster shows the jobs of an earlier one on its page, and not in tutti jobs", async () => {
  const eventLog = path.join(scratchFolder(), "events");
  const run = async (cluster: LocalCluster, name: string): Promise<void> => {
    await (await cluster.comeBack()).run(gatedJob(name, { directory: cluster.directory }));
    await expect.poll(async () => (await cluster.report()).jobs).toMatchObject([{ name, state: "succeeded" }]);
  };
  const earlier = await startLocalCluster({ workerCount: 1, master: { eventLog } });
  try {
    await run(earlier, "first");
  } finally {
    await earlier.close();
  }
  const later = await start({ eventLog });
  await run(later, "second");
  expect(await statesOn(later)).toEqual(["second succeeded", "first succeeded"]);
});

test("the next master shows a stream that has no new batch", async () => {
  const cluster = await start();
  const counts = { batchCount: 1, rowCount: 7, lateRowCount: 0, storedRowCount: 0, rowsPerSecond: 7, batchMs: 1 };
  const report: StreamReport = { stream: "s", name: "orders", state: "running", ...counts, watermarkMs: undefined };
  (await cluster.comeBack()).reportStream?.(report);
  await expect.poll(async () => (await cluster.view()).streams).toHaveLength(1);
  await cluster.replaceMaster();
  await expect.poll(() => cluster.view()).toMatchObject({ term: 2, streams: [{ name: "orders", state: "running" }] });
});

test("a stream that continues in another process is not lost with its first one", async () => {
  const cluster = await start();
  const counts = { batchCount: 1, rowCount: 7, lateRowCount: 0, storedRowCount: 0, rowsPerSecond: 7, batchMs: 1 };
  const report: StreamReport = { stream: "moved", state: "running", ...counts, watermarkMs: undefined };
  const shown = async (): Promise<string[]> =>
    (await cluster.view()).streams.map(({ stream, state, rowCount }) => `${stream} ${state} ${rowCount}`);
  const [first, second] = [await cluster.comeBack(), await cluster.comeBack()];
  for (const stream of ["moved", "left"]) first.reportStream?.({ ...report, stream });
  await expect.poll(shown).toHaveLength(2);
  second.reportStream?.({ ...report, rowCount: 3 });
  await expect.poll(shown).toContain("moved running 3");
  await first.close();
  await expect.poll(shown).toContain("left lost 7");
  expect(await shown()).toContain("moved running 3");
});

test("the page of a master has the maps of its drivers, also after a takeover", async () => {
  const cluster = await start();
  const driver = await cluster.comeBack();
  const listed = async (): Promise<string[]> => (await statesOn(cluster)).map((text) => text.replace(/:\d+/, ""));
  const items = Promise.withResolvers<string>();
  const parsed = driver.map(
    (async function* () {
      yield await items.promise;
    })(),
    function parse(text) {
      return JSON.parse(text) as unknown;
    },
  );
  await expect.poll(listed).toEqual(["map(parse) at page.long.test.ts running"]);
  await cluster.restartMaster(() => Promise.resolve());
  await expect.poll(listed).toEqual(["map(parse) at page.long.test.ts running"]);
  items.resolve("{");
  await expect(parsed).rejects.toMatchObject({ code: "task-failed" });
  await expect.poll(listed).toEqual(["map(parse) at page.long.test.ts failed"]);
  expect((await cluster.report()).jobs).toEqual([]);
});

test("the task that has held up a canceled job stays its slowest one", async () => {
  const cluster = await start();
  const driver = (await cluster.comeBack()).detachedAs("nightly");
  void driver.run(gatedJob("waits", { directory: cluster.directory, gate: "never" })).catch(() => undefined);
  await expect.poll(() => cluster.began()).toContain("waits.0");
  const slowest = { stages: [{ doneCount: 0, slowestPartition: 0, slowestWorker: "w0" }], label: "nightly: waits" };
  expect((await cluster.report()).jobs).toMatchObject([slowest]);
  expect(await tutti(cluster.coord, "kill", "j1")).toMatch(/^j1 +nightly: waits +canceled /);
  expect((await cluster.report()).jobs).toMatchObject([slowest]);
});

test("a program ends although a browser is connected to its page", async () => {
  const index = new URL("../../src/index.ts", import.meta.url).href;
  const program = `const { webAddress } = (await import("${index}")).createExecutor({ web: { port: 0 } });
    const socket = (await import("node:net")).connect(webAddress).unref();
    socket.write("GET /view HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n");
    const timer = setTimeout(() => {}, 60000);
    socket.once("data", (bytes) => (console.log(String(bytes).slice(0, 15)), clearTimeout(timer)));`;
  const args = ["--conditions=@tutti/source", "--input-type=module", "--eval", program];
  expect((await promisify(execFile)(process.execPath, args, { timeout: 50_000 })).stdout).toBe("HTTP/1.1 200 OK\n");
});
