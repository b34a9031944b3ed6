import { scaledSample } from "@tutti/testkit";
import { expect, test } from "vitest";
import { killPoints, runKilled, runPaused } from "./kills/kill-run.ts";

/** `npm run test:stress -- streams` kills each kind of query in each batch. */
test.each(scaledSample(killPoints, { stride: 3 }))(
  "a query that is killed continues without lost or repeated rows: %s",
  async (point) => {
    expect(await runKilled({ point, sink: "files", hasState: true, batch: 2, killCount: 1 })).toBeUndefined();
  },
);

test.each(scaledSample(["files", "znodes"] as const, { stride: 2 }))(
  "a query that was paused and replaced writes nothing: %s",
  async (sink) => {
    expect(await runPaused({ point: "before-sink", sink, hasState: true, batch: 1, killCount: 1 })).toBeUndefined();
  },
);
