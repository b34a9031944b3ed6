import { writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { scratchFolder, unpackStored } from "@tutti/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { rm } from "node:fs/promises";
import { EventSummary } from "../../src/monitor/summary/event-summary.ts";
import { openHistory, type History } from "../../src/monitor/summary/history.ts";
import type { LoggedEvent } from "../../src/monitor/summary/logged-event.ts";
import type { JobRow, PageQuery, PageView } from "../../src/monitor/summary/page-view.ts";
import { viewLive } from "../../src/monitor/summary/view-summary.ts";
import { eventsOfJob, startOfTerm, type MadeUpEvent } from "../cluster/made-up-events.ts";

type View = (query?: Partial<PageQuery>) => PageView;

const noChoice: PageQuery = { job: "", state: "", name: "", from: "" };
const firstMs = Date.UTC(2026, 0, 1);

const of = (master: string, ...events: (readonly MadeUpEvent[])[]) => events.flat().map((one) => ({ ...one, master }));
const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index);

/** Each event comes a millisecond after the one before it. */
function live(events: readonly MadeUpEvent[]): View {
  const summary = new EventSummary();
  for (const [index, one] of events.entries()) summary.apply(one as LoggedEvent, firstMs + index);
  return (query) =>
    viewLive(
      { summary, hasSkipped: false },
      { ...noChoice, ...query },
      { source: { kind: "live" }, workers: undefined },
    );
}

const linesOf = (events: readonly MadeUpEvent[]): string[] =>
  events.map((one, index) => JSON.stringify({ v: 1, at: new Date(firstMs + index), ...one }));

async function open(content: string | Uint8Array): Promise<History> {
  const file = path.join(scratchFolder(), "events");
  writeFileSync(file, content);
  return await openFile(file);
}

async function openFile(file: string): Promise<History> {
  const opened = await openHistory(file);
  onTestFinished(() => opened.close());
  return opened;
}

const viewOf =
  (opened: History): View =>
  (query) =>
    opened.view({ ...noChoice, ...query });

const history = async (events: readonly MadeUpEvent[]): Promise<View> => viewOf(await open(linesOf(events).join("\n")));

function allRows(view: View, query: Partial<PageQuery> = {}): JobRow[] {
  const rows: JobRow[] = [];
  for (let from: string | undefined = ""; from !== undefined;) {
    const { jobs } = view({ ...query, from });
    rows.push(...jobs.rows);
    from = jobs.older;
  }
  return rows;
}

const briefOf = ({ job, title, state, doneCount, taskCount }: JobRow) =>
  `${job} ${title} ${state} ${doneCount}/${taskCount}`;

describe("an old cluster", () => {
  const events = of(
    "m",
    startOfTerm(1),
    eventsOfJob(1, { name: "Long One", outcome: "open" }),
    ...range(2, 1501).map((id) => eventsOfJob(id, { taskCount: 16, outcome: id % 100 === 0 ? "failed" : "succeeded" })),
  );

  test("keeps its master, workers, running job and failed jobs, and says what it has dropped", () => {
    const view = live(events);
    const { master, workers, jobs, omissions } = view();
    expect([master, workers.map(({ state }) => state), jobs.matchCount]).toEqual(["m", ["up", "up"], 1001]);
    expect(jobs.rows[0]).toMatchObject({
      job: "j1",
      state: "running",
      remark: expect.stringContaining("partition 0 on w0") as string,
    });
    expect(allRows(view, { state: "failed" })).toHaveLength(15);
    expect(allRows(view, { name: " long ONE " })).toHaveLength(1);
    expect(omissions[0]).toBe("500 ended jobs are no longer kept. 0 of them failed.");
    expect(view({ job: "j2" }).job).toBeUndefined();
    expect(JSON.stringify(view({ job: "j1501" })).length).toBeLessThan(20_000);
  });

  test("has a history that reaches every job with its tasks", async () => {
    const view = await history(events);
    expect(allRows(view).map(({ job }) => job)).toEqual(range(1, 1501).map((id) => `j${1502 - id}`));
    const { job } = view({ job: "j2" });
    expect([job?.doneCount, job?.timeline.attempts.length, job?.stages[0]?.ran?.longestMs]).toEqual([16, 16, 15]);
    expect(view({ job: job?.key ?? "" }).job).toEqual(job);
    expect(view({ job: "j1" }).job?.state).toBe("unfinished");
  });
});

test("new jobs are kept although a thousand have failed before them", () => {
  const jobs = range(1, 1300).map((id) => eventsOfJob(id, { outcome: id <= 1000 ? "failed" : "succeeded" }));
  const view = live(of("m", startOfTerm(1), ...jobs));
  expect(allRows(view, { state: "succeeded" })).toHaveLength(200);
  expect(view().omissions[0]).toBe("300 ended jobs are no longer kept. 200 of them failed.");
});

test("an older page stays while new jobs arrive, and leads back to the newest", () => {
  const until = (last: number): View => live(of("m", startOfTerm(1), ...range(1, last).map((id) => eventsOfJob(id))));
  const from = until(50)().jobs.older ?? "";
  const view = until(55);
  expect(view({ from }).jobs).toMatchObject({ offset: 25, rows: until(50)({ from }).jobs.rows });
  expect(view({ from: view({ from }).jobs.newer ?? "" }).jobs).toMatchObject({ offset: 5, newer: "" });
});

test("the counts and quantiles of a large job are exact, and its picture says what it lacks", () => {
  const jobs = range(1, 40).map((id) => eventsOfJob(id, { taskCount: id === 40 ? 5000 : 600 }));
  const view = live(of("m", startOfTerm(1), ...jobs));
  const { stages, timeline } = view({ job: "j40" }).job ?? expect.unreachable();
  expect(stages).toMatchObject([
    {
      doneCount: 5000,
      slowestPartition: 4999,
      slowestWorker: "w1",
      ran: { shortestMs: 0, medianMs: 2500, longestMs: 4999 },
    },
  ]);
  expect(timeline.attempts.length).toBeLessThan(1200);
  expect(timeline.attempts.length + timeline.droppedCount).toBe(5000);
  expect(view({ job: "j1" }).job?.timeline).toEqual({ attempts: [], droppedCount: 600 });
});

test("the tasks that a new master reports again count once", () => {
  const again = eventsOfJob(1, { name: "a", taskCount: 3 }).map((one) => ({ ...one, isAdopted: true }));
  const first = of("m1", startOfTerm(1), eventsOfJob(1, { name: "a", taskCount: 3, outcome: "open" }));
  const { job, workers } = live([...first, ...of("m2", startOfTerm(2), again)])({ job: "j1" });
  expect(job).toMatchObject({ state: "succeeded", doneCount: 3, stages: [{ rowCount: 3 }] });
  expect(job?.timeline.attempts.map(({ outcome }) => outcome)).toEqual(["done", "done", "done"]);
  expect(workers.map(({ doneCount }) => doneCount)).toEqual([2, 1]);
});

test("a worker that has stopped, one that is lost and one that has not come back differ", () => {
  const events = [
    ...of("m1", startOfTerm(1), [{ event: "workerJoined", worker: "w2", slotCount: 1 }]),
    ...of("m2", startOfTerm(2), [
      { event: "workerLost", worker: "w0", reason: "it was closed" },
      { event: "workerLost", worker: "w1", reason: "killed" },
    ]),
  ];
  expect(live(events)().workers.map(({ worker, state, remark }) => [worker, state, remark])).toEqual([
    ["w1", "lost", "killed"],
    ["w0", "stopped", ""],
    ["w2", "lost", "it has not registered with the last elected master"],
  ]);
});

test("workers, streams and notices that come and go do not fill the page", () => {
  const counts = { batchCount: 1, rowCount: 1, lateRowCount: 0, storedRowCount: 0 };
  const rounds = range(2, 500).map((id) => [
    { event: "workerJoined", worker: `w${id}`, slotCount: 1 },
    { event: "workerLost", worker: `w${id}`, reason: "killed" },
    { event: "streamReported", stream: `s${id}`, state: id === 2 ? "failed" : "finished", ...counts },
  ]);
  const { workers, streams, notices, omissions } = live(of("m", startOfTerm(1), ...rounds))();
  expect([workers.length, streams.length, streams[0]?.stream, notices.length]).toEqual([22, 20, "s2", 100]);
  expect(omissions).toEqual([
    "479 stopped or lost workers are no longer kept.",
    "479 ended streams are no longer kept.",
  ]);
});

test("other events of a job do not change it", () => {
  const events = of("m", startOfTerm(1), eventsOfJob(1, { outcome: "open" }), [{ event: "keptLost", job: "j1" }]);
  expect(live(events)({ job: "j1" }).job?.stages).toHaveLength(1);
});

test("the rate of a stream falls to 0 when it is idle", () => {
  const summary = new EventSummary();
  for (const second of range(0, 20)) {
    const report = { event: "streamReported", master: "m", stream: "s", state: "running", rowCount: 50 * second };
    summary.apply(report as LoggedEvent, 1000 * second);
  }
  const rateAt = (second: number) => summary.streams.views(1000 * second)[0]?.recentRowsPerSecond;
  expect([rateAt(20), rateAt(31)]).toEqual([50, 0]);
});

describe.each([
  ["a master", live],
  ["the history", history],
])("with an event log of several clusters, %s", (_, show) => {
  test("tells apart jobs with the same id and name", async () => {
    const first = of("m", startOfTerm(1), eventsOfJob(1, { name: "a", taskCount: 3, outcome: "failed" }));
    const view = await show([...first, ...of("m", startOfTerm(1), eventsOfJob(1, { name: "a", taskCount: 2 }))]);
    const { rows } = view().jobs;
    expect(rows.map(briefOf)).toEqual(["j1 a succeeded 2/2", "j1 a failed 2/3"]);
    expect(rows.map(({ key }) => view({ job: key }).job?.why)).toEqual([undefined, "a has failed"]);
    expect(rows.map(({ cluster }) => cluster === view().cluster)).toEqual([true, false]);
  });

  test("tells them apart while they write at the same time", async () => {
    const one = of("m1", startOfTerm(1), eventsOfJob(1, { name: "a", taskCount: 4 }));
    const other = of("m2", startOfTerm(1), eventsOfJob(1, { name: "b", taskCount: 4 }));
    const view = await show([...one.slice(0, 8), ...other.slice(0, 8), ...one.slice(8), ...other.slice(8)]);
    expect(view().jobs.rows.map(briefOf)).toEqual(["j1 b succeeded 4/4", "j1 a succeeded 4/4"]);
  });

  test("tells them apart by their ids if the terms continue", async () => {
    const terms = ["x", "y"].map((cluster, index) => of("m", startOfTerm(index + 1, { cluster }), eventsOfJob(1)));
    expect((await show(terms.flat()))().jobs.matchCount).toBe(2);
  });

  test("does not show a job as running whose master has ended", async () => {
    const view = await show(of("m", startOfTerm(1), eventsOfJob(1, { name: "a", outcome: "open" }), startOfTerm(2)));
    expect(view().jobs.rows.map(briefOf)).toEqual(["j1 a unfinished 0/1"]);
  });
});

describe("tutti history", () => {
  test.each([
    ["0.1.3", ["j1 count at w.ts:29 succeeded 2/2"]],
    ["events-0.2.0", ["j2 waits canceled 0/1", "j1 sums succeeded 1/1"]],
  ])("opens the stored log %s", async (name, jobs) => {
    const stored = await unpackStored(new URL(`../stored/${name}.json`, import.meta.url));
    onTestFinished(() => rm(stored, { recursive: true }));
    expect(allRows(viewOf(await openFile(path.join(stored, "events.jsonl")))).map(briefOf)).toEqual(jobs);
  });

  test("opens the stored log of a program, with its plan and its errors", async () => {
    const stored = await unpackStored(new URL("../stored/program-events.json", import.meta.url));
    onTestFinished(() => rm(stored, { recursive: true }));
    const history = await openFile(path.join(stored, "events.jsonl"));
    expect(allRows(viewOf(history)).map(briefOf)).toEqual([
      "a4 spawn(Room) at report.js:13 unfinished 0/0",
      "g3 stream(ones) at report.js:12 succeeded 1/0",
      "c2 submit(half) at report.js:11 failed 0/0",
      "m1 mapEach(half) at report.js:10 succeeded 2/2",
      "j1 collect at report.js:7 succeeded 2/2",
      "q1 collect at report.js:6 succeeded 1/0",
    ]);
    const detailsOf = (job: string) => history.view({ job, state: "", name: "", from: "" });
    expect(detailsOf("q1").work?.plan?.at(-1)).toMatchObject({ depth: 2, text: "Range", rowCount: 10 });
    expect(detailsOf("m1").work).toMatchObject({
      failedCount: 1,
      stack: expect.stringContaining("3 is odd") as string,
    });
    expect(detailsOf("j1").job?.stages).toMatchObject([{ inputRowCount: 3, inputBytes: 28 }]);
    expect(detailsOf("").program?.program).toBe("report.js");
  });

  const lines = linesOf(of("m", startOfTerm(1), eventsOfJob(1, { name: "a" })));

  test("reads a log with a byte-order mark, carriage returns and damaged lines, and counts those", async () => {
    const damaged = [lines[0], '{"v":1,"at', "null", "", ...lines.slice(1)];
    const { jobs, omissions } = viewOf(await open(`\uFEFF${damaged.join("\r\n")}`))();
    expect([jobs.rows.map(briefOf), omissions]).toEqual([
      ["j1 a succeeded 1/1"],
      ["Skipped: 2 lines without an event."],
    ]);
  });

  test("shows a job whose start is in a rotated file", async () => {
    expect(viewOf(await open(lines.slice(-2).join("\n")))().jobs.rows.map(briefOf)).toEqual(["j1  succeeded 1/1"]);
  });

  test.each([
    ["text", "id,price\n1,2\n"],
    ["the events of another program", '{"event":"click","at":"2026-01-01"}\n'],
    ["a compressed log", gzipSync(lines.join("\n"))],
  ])("rejects %s", async (_, content) => {
    await expect(open(content)).rejects.toThrow(/is no event log.*--event-log/);
  });

  test("names a file that it cannot read", async () => {
    await expect(openHistory(scratchFolder())).rejects.toThrow(/cannot read the event log/);
  });
});
