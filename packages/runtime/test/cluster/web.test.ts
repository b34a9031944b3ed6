import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { freePorts } from "@tutti/testkit";
import { afterEach, describe, expect, test } from "vitest";
import { startMaster } from "../../src/cluster/master/master.ts";
import { metricsOf } from "../../src/cluster/web/metrics.ts";
import { startWebServer, type WebServer } from "../../src/cluster/web/web-server.ts";

const event = (name: string, told: object): string =>
  JSON.stringify({ v: 1, at: "2026-11-23T12:00:00.000Z", event: name, master: "m", ...told });

const lines = [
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

let server: WebServer | undefined;
afterEach(async () => {
  await server?.close();
  server = undefined;
});

async function serve(report: unknown = { master: "m" }): Promise<{ url: string; tell: (line: string) => void }> {
  const listeners = new Set<(line: string) => void>();
  server = await startWebServer(
    { host: "127.0.0.1", port: 0 },
    {
      lines: () => lines,
      follow(listener) {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
      report: () => report,
      metrics: () => metricsOf(lines),
    },
  );
  return {
    url: `http://127.0.0.1:${server.address.port}`,
    tell: (line) => {
      for (const listener of listeners) listener(line);
    },
  };
}

describe("the page of a master", () => {
  test("is one response that loads nothing else", async () => {
    const { url } = await serve();
    const answer = await fetch(url);
    expect(answer.headers.get("content-security-policy")).toContain("default-src 'self'");
    const text = await answer.text();
    expect(text).toContain("<title>Tutti cluster</title>");
    // The namespace of SVG is not an address that browsers request.
    expect(text.replaceAll("http://www.w3.org/2000/svg", "")).not.toMatch(/https?:\/\//);
  });

  test("gets all events, and then each new one", async () => {
    const { url, tell } = await serve();
    const { body } = await fetch(`${url}/stream`);
    let read = "";
    for await (const chunk of body ?? []) {
      read += Buffer.from(chunk).toString("utf8");
      if (read.includes("caughtup") && !read.includes('"late"')) tell(event("late", {}));
      if (read.includes('"late"')) break;
    }
    expect(read.match(/^data: \{/gm)).toHaveLength(lines.length + 1);
  });

  test("refuses requests that write, and addresses that other machines reach", async () => {
    const { url } = await serve();
    expect((await fetch(url, { method: "POST" })).status).toBe(405);
    expect((await fetch(`${url}/elsewhere`)).status).toBe(404);
    const open = startWebServer(
      { host: "0.0.0.0", port: 0 },
      { lines: () => [], follow: () => () => {}, report: () => 0, metrics: () => "" },
    );
    await expect(open).rejects.toMatchObject({ code: "invalid-argument" });
  });

  test.each([
    ["news.example", 403],
    ["127.0.0.1.news.example:80", 403],
    ["localhost:9999", 200],
    ["[::1]:9999", 200],
  ])("responds to the Host %s with %i", async (host, status) => {
    const { url } = await serve();
    const [response] = (await once(get(`${url}/events`, { headers: { host } }), "response")) as [IncomingMessage];
    expect(response.destroy().statusCode).toBe(status);
  });

  test("returns the events, and the report of a running master", async () => {
    const { url } = await serve();
    expect((await (await fetch(`${url}/events`)).text()).trim().split("\n")).toEqual(lines);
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

test("metrics skip an incomplete line", () => {
  expect(metricsOf(['{"v":1,"at', ...lines])).toBe(metricsOf(lines));
});

test("metrics count the events", () => {
  const metrics = metricsOf(lines);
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
