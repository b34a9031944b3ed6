import { readFileSync } from "node:fs";
import { get } from "node:http";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { describe, expect, test } from "vitest";
import { createExecutor, createPool, type Executor } from "../../src/index.ts";
import { openHistory } from "../../src/monitor/summary/history.ts";
import type { PageView } from "../../src/monitor/summary/page-view.ts";
import { rowsJob } from "../browser/jobs.ts";

const web = { port: 0 };
const folder = scratchFolder();

async function viewOf({ webAddress }: Pick<Executor, "webAddress">, query = ""): Promise<PageView> {
  return (await (await fetch(`http://${webAddress?.host}:${webAddress?.port}/view?${query}`)).json()) as PageView;
}

/** Returns the title without its line, the state, the amount and the remark of each row, oldest first. */
async function rowsOf(executor: Pick<Executor, "webAddress">): Promise<string[][]> {
  const rows = (await viewOf(executor)).jobs.rows.toSorted(
    (a, b) => parseInt(a.job.slice(1)) - parseInt(b.job.slice(1)),
  );
  return rows.map(({ title, state, amount, remark }) => [title.replace(/:\d+$/, ""), state, amount, remark]);
}

function half(x: number): number {
  if (x % 2 === 1) throw new RangeError(`${x} is odd`);
  return x / 2;
}

describe("the address", () => {
  test("is known at once, is on loopback, and is free again after close", async () => {
    const executor = createExecutor({ threads: 0, web });
    expect(executor.webAddress).toEqual({ host: "127.0.0.1", port: expect.any(Number) as number });
    expect((await viewOf(executor)).program).toMatchObject({ pid: process.pid, slotCount: 1 });
    await executor.close();
    await expect(viewOf(executor)).rejects.toThrow("fetch failed");
  });

  test("is rejected with a remedy if it is in use, or if other machines could reach it", async () => {
    await using first = createExecutor({ threads: 0, web });
    expect(() => createPool({ web: { port: first.webAddress?.port ?? 0 } })).toThrow(/EADDRINUSE; choose another port/);
    expect(() => createExecutor({ web: { port: 0, host: "0.0.0.0" } })).toThrow(/must be a loopback address/);
    expect(() => createExecutor({ web: 4040 as never })).toThrow(/such as \{ port: 4040 \}, got 4040/);
    expect(() => createExecutor({ web: { port: 70_000 } })).toThrow(/web\.port/);
  });

  test("serves no other site that points its name at this machine", async () => {
    await using executor = createExecutor({ threads: 0, web });
    const request = { ...executor.webAddress, path: "/view", headers: { host: "example.org" } };
    expect(await new Promise((resolve) => get(request, (response) => resolve(response.resume().statusCode)))).toBe(403);
  });
});

describe("the page of a pool", () => {
  test("lists maps with their lines, their counts and their failed items", async () => {
    await using pool = createPool({ threads: 0, web });
    await pool.map([2, 4], half);
    await pool.map([2, 3], half, { concurrency: 1 }).catch(() => undefined);
    for await (const _ of pool.mapEach([2, 5, 6], half));
    expect(await rowsOf(pool)).toEqual([
      ["map(half) at program-page.test.ts", "succeeded", "2 of 2 items", ""],
      ["map(half) at program-page.test.ts", "failed", "1 of 2 items", expect.stringMatching(/3 is odd; in item 1, 3$/)],
      [
        "mapEach(half) at program-page.test.ts",
        "succeeded",
        "3 of 3 items",
        expect.stringMatching(/^1 item failed.*5 is odd; in item 1, 5$/),
      ],
    ]);
    const [found, ...others] = (await viewOf(pool, "name=3+is+ODD")).jobs.rows;
    expect(others).toEqual([]);
    expect((await viewOf(pool, `job=${found?.key}`)).work?.stack).toMatch(/^RangeError: 3 is odd\n +at half/);
  });

  test("lists a single call only if it fails or is slow", async () => {
    await using pool = createPool({ threads: 0, web });
    await pool.submit(half, 1).catch(() => undefined);
    const stop = new AbortController();
    const waiting = pool.withOptions({ signal: stop.signal }).submit(() => new Promise(() => undefined));
    await expect.poll(() => rowsOf(pool)).toHaveLength(2);
    stop.abort();
    await waiting.catch(() => undefined);
    expect(await rowsOf(pool)).toEqual([
      ["submit(half) at program-page.test.ts", "failed", "", expect.stringContaining("1 is odd")],
      ["submit at program-page.test.ts", "canceled", "", expect.any(String)],
    ]);
  });

  test("lists an actor with its calls until it stops, and a generator that the program has left", async () => {
    await using pool = createPool({ threads: 0, web });
    const actor = await pool.spawn(
      class Halver {
        half(x: number): number {
          return half(x);
        }
      },
    );
    expect(await rowsOf(pool)).toEqual([["spawn(Halver) at program-page.test.ts", "running", "", ""]]);
    await actor.methods.half(7).catch(() => undefined);
    await actor.close();
    for await (const _ of pool.stream(function* ones() {
      for (;;) yield 1;
    }))
      break;
    expect(await rowsOf(pool)).toEqual([
      [
        "spawn(Halver) at program-page.test.ts",
        "succeeded",
        "1 call",
        expect.stringMatching(/^1 call failed.*7 is odd/),
      ],
      ["Halver.half at program-page.test.ts", "failed", "", expect.stringContaining("7 is odd")],
      ["stream(ones) at program-page.test.ts", "succeeded", "1 value", ""],
    ]);
  });

  test("keeps a bounded number of maps, and drops the failed ones last", async () => {
    await using pool = createPool({ threads: 0, web });
    await pool.map([1], half).catch(() => undefined);
    for (let count = 0; count < 1100; count += 1) await pool.map([], half);
    const { jobs, omissions } = await viewOf(pool, "from=oldest");
    expect([jobs.matchCount, jobs.rows.at(-1)?.state]).toEqual([1000, "failed"]);
    expect(omissions[0]).toMatch(/^101 ended jobs are no longer kept/);
  });
});

test("the tasks of a job on threads have their rows and bytes", async () => {
  await using executor = createExecutor({ threads: 1, web });
  await executor.run(rowsJob("rows", 3, 50));
  const attempts = (await viewOf(executor, "job=j1")).job?.timeline.attempts ?? [];
  expect(attempts.length).toBeGreaterThanOrEqual(3);
  expect(attempts[0]).toMatchObject({ worker: "thread 1", outcome: "done", rowCount: 50 });
  expect(
    Math.min(...attempts.map(({ readBytes = 0, writtenBytes = 0 }) => Math.min(readBytes, writtenBytes))),
  ).toBeGreaterThan(0);
});

test("an event log has the work of each run, also that which its close has ended", async () => {
  const eventLog = path.join(folder, "events.jsonl");
  for (const item of [2, 1]) {
    const executor = createExecutor({ threads: 0, eventLog });
    await executor.map([item], half).catch(() => undefined);
    const cut = executor.map([0], () => new Promise(() => undefined)).catch(() => undefined);
    await executor.close();
    await cut;
  }
  const history = await openHistory(eventLog);
  const { jobs, program } = history.view({ job: "", state: "", name: "", from: "" });
  history.close();
  expect(program?.pid).toBe(process.pid);
  expect(jobs.rows.map(({ state }) => state)).toEqual(["canceled", "failed", "canceled", "succeeded"]);
  expect(readFileSync(eventLog, "utf8").match(/programStarted/g)).toHaveLength(2);
});

test("the error of an item shows no login, and a mapEach that nobody reads is not listed", async () => {
  await using pool = createPool({ threads: 0, web });
  pool.mapEach([2], half);
  const address = `https://reports:${"secret".repeat(20)}@example.org/`;
  await pool.map([address], (text) => JSON.parse(text.slice(0, 1)) as unknown).catch(() => undefined);
  const rows = await rowsOf(pool);
  expect(rows).toEqual([
    [expect.stringMatching(/^map at/), "failed", "0 items", expect.stringContaining("example.org")],
  ]);
  expect(String(rows)).not.toContain("secret");
});
