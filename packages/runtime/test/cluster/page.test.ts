import { Script } from "node:vm";
import { expect, test } from "vitest";
import { page } from "../../src/cluster/web/page.ts";

interface Worker {
  readonly state: string;
  readonly doneCount: number;
  readonly running: ReadonlySet<string>;
}

interface State {
  readonly master: string;
  readonly workers: ReadonlyMap<string, Worker>;
  readonly jobs: ReadonlyMap<string, { readonly state: string; readonly name: string }>;
  readonly streams: ReadonlyMap<string, { readonly state: string; readonly rowCount: number }>;
  readonly notices: readonly { readonly text: string }[];
}

/** The module of the page that processes events. It is JavaScript because browsers run it unchanged. */
interface ClusterStateModule {
  readonly emptyState: () => State;
  readonly applyEvent: (state: State, event: object) => void;
}

test("the page is one document whose script a browser can read", () => {
  const [, script = ""] = /<script type="module">([\s\S]*)<\/script>/.exec(page) ?? [];
  expect(() => new Script(script)).not.toThrow();
  expect(page).not.toMatch(/(src|href)="(?!data:)/);
});

test("the state of the page follows from the events alone", async () => {
  const file = new URL("../../src/cluster/web/page/cluster-state.js", import.meta.url);
  const { emptyState, applyEvent } = (await import(file.href)) as ClusterStateModule;
  const state = emptyState();
  const at = "2026-11-23T12:00:00.000Z";
  const task = { at, job: "j1", stage: 0, partition: 0, attempt: 0, worker: "w0" };
  const events = [
    { at, event: "elected", master: "m1", term: 1 },
    { at, event: "workerJoined", worker: "w0", slotCount: 2 },
    { at, event: "workerJoined", worker: "w1", slotCount: 2 },
    { at, event: "jobStarted", job: "j1", name: "<b>count</b>", stages: [] },
    { at, event: "stageStarted", job: "j1", stage: 0, taskCount: 2 },
    { ...task, event: "taskStarted" },
    { ...task, event: "taskStarted", partition: 1 },
    { ...task, event: "taskFinished" },
    { at, event: "workerLost", worker: "w1", reason: "killed" },
    { at, event: "streamReported", stream: "s1", state: "running", rowCount: 5 },
  ];
  for (const event of events) applyEvent(state, event);
  expect(state.workers.get("w0")).toMatchObject({ state: "up", doneCount: 1, running: new Set(["j1.0.1"]) });
  expect(state.workers.get("w1")?.state).toBe("lost");
  expect(state.jobs.get("j1")).toMatchObject({ state: "running", name: "<b>count</b>" });
  expect(state.jobs.get("j1")).toMatchObject({ stages: new Map([[0, { slowest: { partition: 0 } }]]) });
  expect(state.notices.at(-1)?.text).toBe("worker w1 is lost: killed");
  expect(state.streams.get("s1")).toMatchObject({ state: "running", rowCount: 5 });
  // Only a stream that reports to the next master still runs.
  applyEvent(state, { at, event: "elected", master: "m2", term: 2 });
  expect(state.streams.get("s1")?.state).toBe("lost");
});
