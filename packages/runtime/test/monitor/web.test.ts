import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { freePorts } from "@tutti/testkit";
import { afterEach, describe, expect, test } from "vitest";
import { startMaster } from "../../src/cluster/master/master.ts";
import { EventSummary } from "../../src/monitor/summary/event-summary.ts";
import type { LoggedEvent } from "../../src/monitor/summary/logged-event.ts";
import { viewLive } from "../../src/monitor/summary/view-summary.ts";
import { metricsOf } from "../../src/monitor/web/metrics.ts";
import { startWebServer, type WebServer, type WebSource } from "../../src/monitor/web/web-server.ts";

const event = (name: string, told: object) => ({ event: name, master: "m", ...told }) as LoggedEvent;

const events = [
  event("elected", { term: 1 }),
  event("workerJoined", { worker: "w0", slotCount: 2 }),
  event("workerJoined", { worker: "w1", slotCount: 1 }),
  event("taskStarted", { job: "j1", stage: 0, partition: 0, attempt: 0, worker: "w0", isAdopted: false }),
  event("taskFinished", { job: "j1", stage: 0, partition: 0, attempt: 0, worker: "w0", rowCount: 5, fetchedBytes: 7 }),
  event("workerLost", { worker: "w1", reason: "killed" }),
  event("jobFinished", { job: "j1", outcome: "succeeded" }),
  event("streamReported", {
    stream: "s1",
    state: "running",
    batchCount: 1,
    rowCount: 3,
    lateRowCount: 0,
    storedRowCount: 2,
  }),
  event("streamReported", {
    stream: "s1",
    state: "running",
    batchCount: 2,
    rowCount: 8,
    lateRowCount: 1,
    storedRowCount: 4,
  }),
];

const summary = new EventSummary();
for (const one of events) summary.apply(one, 0);

const source: WebSource = {
  view: (query) => viewLive({ summary, hasSkipped: false }, query, { source: { kind: "live" }, workers: undefined }),
  report: () => ({ master: "m" }),
  metrics: () => metricsOf(summary),
};

let server: WebServer | undefined;
afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function serve(own: Partial<WebSource> = {}): Promise<{ url: string }> {
  server = await startWebServer({ host: "127.0.0.1", port: 0 }, { ...source, ...own });
  return { url: `http://127.0.0.1:${server.address.port}` };
}

describe("the page of a master", () => {
  test("is one response that loads nothing else", async () => {
    const { url } = await serve();
    const answer = await fetch(url);
    expect(answer.headers.get("content-security-policy")).toContain("default-src 'self'");
    const text = await answer.text();
    expect(text).toContain("<title>Tutti</title>");
    // Browsers do not request the namespaces of SVG and MathML.
    expect(text.replaceAll("http://www.w3.org/", "")).not.toMatch(/https?:\/\/|(src|href)="(?!data:)/);
    expect(text).toContain("Preact. MIT License");
  });

  test("responds with an error if its data cannot be built, and goes on", async () => {
    const { url } = await serve({ view: () => expect.unreachable("damaged") });
    expect((await fetch(`${url}/view`)).status).toBe(500);
    expect((await fetch(`${url}/metrics`)).status).toBe(200);
  });

  test("refuses requests that write, and addresses that other machines reach", async () => {
    const { url } = await serve();
    expect((await fetch(url, { method: "POST" })).status).toBe(405);
    expect((await fetch(`${url}/elsewhere`)).status).toBe(404);
    const open = startWebServer({ host: "0.0.0.0", port: 0 }, source);
    await expect(open).rejects.toMatchObject({ code: "invalid-argument" });
  });

  test.each([
    ["news.example", 403],
    ["127.0.0.1.news.example:80", 403],
    ["localhost:9999", 200],
    ["[::1]:9999", 200],
  ])("responds to the Host %s with %i", async (host, status) => {
    const { url } = await serve();
    const [response] = (await once(get(`${url}/view`, { headers: { host } }), "response")) as [IncomingMessage];
    expect(response.destroy().statusCode).toBe(status);
  });

  test("returns the chosen job, and the report of a running master", async () => {
    const { url } = await serve();
    expect(await (await fetch(`${url}/view?job=j1&name=%`)).json()).toMatchObject({ job: { state: "succeeded" } });
    expect(await (await fetch(`${url}/report`)).json()).toEqual({ master: "m" });
  });
});

test("a master that cannot serve its metrics frees its other ports", async () => {
  await serve();
  const [port = 0] = await freePorts(1);
  const options = {
    coord: "127.0.0.1:1/tutti",
    listen: { host: "127.0.0.1", port },
    metrics: server?.address ?? expect.unreachable(),
  };
  await expect(startMaster(options)).rejects.toThrow(/cannot serve metrics/);
  await expect(startMaster(options)).rejects.toThrow(/cannot serve metrics/);
});

test("metrics count the events", () => {
  const metrics = metricsOf(summary);
  for (const line of [
    'tutti_jobs_finished_total{outcome="succeeded"} 1',
    'tutti_tasks_total{state="started"} 1',
    'tutti_tasks_total{state="finished"} 1',
    "tutti_fetched_bytes_total 7",
    "tutti_workers_lost_total 1",
    "tutti_workers 1",
    "tutti_slots 2",
    "tutti_term 1",
    "tutti_streams 1",
    "tutti_stream_batches_total 2",
    "tutti_stream_rows_total 8",
    "tutti_stream_late_rows_total 1",
    "tutti_stream_stored_rows 4",
  ]) {
    expect(metrics.split("\n")).toContain(line);
  }
});
