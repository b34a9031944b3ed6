import { strict as assert } from "node:assert";
import { createReadStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { openBrowser, type Benchmark, type BenchmarkCase } from "@tutti/testkit";
import { createExecutor, type Executor } from "../src/index.ts";
import { EventLog } from "../src/monitor/event-log.ts";
import { openHistory } from "../src/monitor/summary/history.ts";
import type { PageView } from "../src/monitor/summary/page-view.ts";
import { viewLive } from "../src/monitor/summary/view-summary.ts";
import { startWebServer, type WebSource } from "../src/monitor/web/web-server.ts";
import { addressOf, ClusterPage } from "../test/browser/cluster-page.ts";
import { emptyJob } from "../test/browser/jobs.ts";
import { eventsOfJob, startOfTerm } from "../test/cluster/made-up-events.ts";
import { startMembers, type MemberCluster } from "../test/cluster/member-processes.ts";

/** The last job has 1,000 tasks and the others 250, which makes a million events. */
const oldJobCount = 2000;

const lastJob = (jobCount: number): string => `#job=j${jobCount}`;

type Cleanups = (() => unknown)[];

/** Returns the event log of a master that has seen this number of made-up jobs. */
function logOf(jobCount: number, file: string | undefined): EventLog {
  const log = new EventLog(file, console.error);
  for (let id = 0; id <= jobCount; id += 1) {
    const job = { taskCount: id === jobCount ? 1000 : 250, outcome: id % 99 === 0 ? "failed" : "succeeded" } as const;
    for (const { event, ...told } of id === 0 ? startOfTerm(1) : eventsOfJob(id, job))
      log.write(event, { master: "127.0.0.1:7077", ...told });
  }
  log.close();
  return log;
}

async function serve(view: WebSource["view"]): Promise<{ readonly url: string; close(): Promise<void> }> {
  const server = await startWebServer({ host: "127.0.0.1", port: 0 }, { view, report: () => null, metrics: () => "" });
  return { url: `http://127.0.0.1:${server.address.port}/`, close: () => server.close() };
}

function masterView(log: EventLog): WebSource["view"] {
  return (query) => viewLive(log, query, { source: { kind: "live" }, workers: undefined });
}

/** Loads the page with the details of a job of 1,000 tasks, until they are painted. */
function loadCase(
  name: string,
  page: ClusterPage,
  { open, cleanups }: { open: () => Promise<WebSource["view"]> | WebSource["view"]; cleanups: Cleanups },
): BenchmarkCase {
  const urls = { old: "", young: "" };
  const worst = { ms: 0, bytes: 0 };
  let lastMs = 0;
  const load = async (url: string): Promise<number> => {
    await page.browser.open("about:blank");
    await page.browser.open(url);
    const { ms, bytes, barCount } = await page.browser.evaluate<{
      ms: number;
      bytes: number;
      barCount: number;
    }>(`(async () => {
      const frame = () => new Promise(requestAnimationFrame);
      while (document.querySelector("#timeline rect") === null) await frame();
      await frame();
      const bytes = performance.getEntries().reduce((sum, { transferSize = 0 }) => sum + transferSize, 0);
      return { ms: performance.now(), bytes, barCount: document.querySelectorAll("#timeline rect").length };
    })()`);
    lastMs = ms;
    if (url === urls.old) Object.assign(worst, { ms: Math.max(worst.ms, ms), bytes: Math.max(worst.bytes, bytes) });
    return barCount;
  };
  return {
    name,
    unit: "loads",
    unitCount: 1,
    reference: "page of a master with one job",
    hasCpuRatio: false,
    async prepare() {
      const old = await serve(await open());
      const young = await serve(masterView(logOf(1, undefined)));
      cleanups.push(() => Promise.all([old.close(), young.close()]));
      Object.assign(urls, { old: old.url + lastJob(oldJobCount), young: young.url + lastJob(1) });
      // The first page of a browser also starts its processes.
      await load(urls.young);
    },
    runOurs: () => load(urls.old),
    runReference: () => load(urls.young),
    lastTimeMs: () => lastMs,
    figures: () => ({ "slowest load in s, target 1": worst.ms / 1000, "MB, target 1": worst.bytes / 1e6 }),
  };
}

/** Opens the history, follows its pages, and asks for the details of each job. Returns the number of tasks in them. */
async function countInHistory(file: string): Promise<number> {
  const history = await openHistory(file);
  const server = await serve(history.view);
  const ask = async (query: string): Promise<PageView> =>
    (await (await fetch(`${server.url}view?${query}`)).json()) as PageView;
  let count = 0;
  for (let from: string | undefined = ""; from !== undefined;) {
    const { jobs } = await ask(`from=${from}`);
    for (const { key } of jobs.rows)
      count += (await ask(`job=${key}`)).job?.timeline.attempts.filter(({ outcome }) => outcome === "done").length ?? 0;
    from = jobs.older;
  }
  await server.close();
  history.close();
  return count;
}

async function countInFile(file: string): Promise<number> {
  let count = 0;
  for await (const line of createInterface(createReadStream(file)))
    if ((JSON.parse(line) as { readonly event: string }).event === "taskFinished") count += 1;
  return count;
}

/** Runs jobs on a master and two workers, with and without a page that shows the list and a job of 1,000 tasks. */
function slowdownCase(page: ClusterPage, cleanups: Cleanups): BenchmarkCase {
  let cluster: MemberCluster;
  let lastMs = 0;
  const run = async (jobCount: number): Promise<void> => {
    const startMs = performance.now();
    for (let count = 0; count < jobCount; count += 1) await cluster.executor.run(emptyJob("rows", 1000));
    lastMs = performance.now() - startMs;
  };
  return {
    name: "50 jobs of 1,000 tasks while a page is open",
    unit: "tasks",
    unitCount: 50_000,
    reference: "same without a page",
    targetRatioMax: 1.05,
    hasCpuRatio: false,
    async prepare() {
      cluster = await startMembers({ masterCount: 1, web: true, sessionTimeoutMs: 30_000 });
      cleanups.push(() => cluster.close());
    },
    async runOurs() {
      await run(1);
      await page.load(await addressOf(cluster.masters[0]));
      await page.click("#jobs tbody tr");
      await page.shows("#title", /rows/);
      await page.browser.evaluate("scrollTo(0, 0)");
      await run(50);
    },
    async runReference() {
      await page.browser.open("about:blank");
      await run(50);
    },
    lastTimeMs: () => lastMs,
  };
}

/** Runs jobs on two threads, with the option `web` and an open page, and without both. */
function threadsCase(page: ClusterPage, cleanups: Cleanups): BenchmarkCase {
  const [watched, plain] = [createExecutor({ threads: 2, web: { port: 0 } }), createExecutor({ threads: 2 })];
  cleanups.push(() => Promise.all([watched.close(), plain.close()]));
  let lastMs = 0;
  const run = async (executor: Executor, jobCount: number): Promise<void> => {
    const startMs = performance.now();
    for (let count = 0; count < jobCount; count += 1) await executor.run(emptyJob("rows", 1000));
    lastMs = performance.now() - startMs;
  };
  return {
    name: "50 jobs of 1,000 tasks on threads, with the option web and an open page",
    unit: "tasks",
    unitCount: 50_000,
    reference: "same without both",
    targetRatioMax: 1.1,
    hasCpuRatio: false,
    async runOurs() {
      await run(watched, 1);
      await page.load(`http://127.0.0.1:${watched.webAddress?.port}`);
      await run(watched, 50);
    },
    async runReference() {
      await page.browser.open("about:blank");
      await run(plain, 1);
      await run(plain, 50);
    },
    lastTimeMs: () => lastMs,
  };
}

/** `npm run bench -- page --rounds 3`: the cost of the web page. It needs Chromium. */
export const benchmark: Benchmark = {
  name: "page",
  async open() {
    const directory = await mkdtemp(path.join(tmpdir(), "tutti-page-"));
    const file = path.join(directory, "events.jsonl");
    const page = new ClusterPage(await openBrowser());
    await page.browser.look({ theme: "light", width: 1280, height: 800 });
    const cleanups: Cleanups = [() => page.browser.close(), () => rm(directory, { recursive: true })];
    let log: EventLog | undefined;
    const oldLog = (): EventLog => (log ??= logOf(oldJobCount, file));
    const openOldHistory = async (): Promise<WebSource["view"]> => {
      oldLog();
      const history = await openHistory(file);
      assert.ok(history.eventCount > 1_000_000);
      cleanups.push(() => history.close());
      return history.view;
    };
    return {
      cases: [
        slowdownCase(page, cleanups),
        threadsCase(page, cleanups),
        loadCase("load the page of a master after a million events", page, {
          open: () => masterView(oldLog()),
          cleanups,
        }),
        loadCase("load the history of a million events", page, { open: openOldHistory, cleanups }),
        {
          name: "open that history, and reach each of its 2,000 jobs with its tasks",
          unit: "jobs",
          unitCount: oldJobCount,
          reference: "parse of the file",
          async prepare() {
            oldLog();
            await page.browser.open("about:blank");
          },
          runOurs: () => countInHistory(file),
          runReference: () => countInFile(file),
        },
      ],
      async close() {
        for (const cleanup of cleanups) await cleanup();
      },
    };
  },
};
