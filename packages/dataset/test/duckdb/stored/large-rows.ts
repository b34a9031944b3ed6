// Passes rows through toDF and mapBatches with heaps of 256 MB, in process and on two workers:
// npm run test:stress -- large-rows [--megabytes 2048]
import { strict as assert } from "node:assert";
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { startMembers } from "../../../../runtime/test/cluster/member-processes.ts";
import { count, createContext, length, struct, sum, t } from "../../../src/index.ts";

const { values } = parseArgs({
  options: { megabytes: { type: "string", default: "2048" }, place: { type: "string" } },
});
const rowBytes = 1024;
const rowCount = Number(values.megabytes) * 1024;

if (values.place === undefined) {
  const tally = createTally();
  // Masters and workers inherit the limit.
  const env = { ...process.env, NODE_OPTIONS: "--max-old-space-size=256" };
  for (const place of ["process", "workers"]) {
    const { status } = spawnSync(process.execPath, [...process.execArgv, ...process.argv.slice(1), "--place", place], {
      env,
      stdio: "inherit",
    });
    tally.record(place, status === 0 ? undefined : `status ${status}`);
  }
  process.exitCode = tally.finish();
} else {
  const options = { masterCount: 1, workerCount: 2, sessionTimeoutMs: 20_000, cwd: import.meta.dirname };
  const cluster = values.place === "workers" ? await startMembers(options) : undefined;
  const tutti = createContext(cluster && { executor: cluster.executor });
  try {
    const schema = struct({ id: t.int, text: t.string });
    const totals = await tutti
      .range(rowCount)
      // Hashes do not compress.
      .map((id) => ({
        id,
        text: createHash("shake128", { outputLength: rowBytes * 0.75 })
          .update(String(id))
          .digest("base64"),
      }))
      .toDF(schema)
      .mapBatches((rows) => rows.map(({ id, text }) => ({ id: id + 1, text: text.toUpperCase() })), schema)
      .agg((c) => ({ rows: count(), ids: sum(c.id), bytes: sum(length(c.text)) }))
      .first();
    const rows = BigInt(rowCount);
    assert.deepEqual(totals, { rows, ids: (rows * (rows + 1n)) / 2n, bytes: rows * BigInt(rowBytes) });
    const peakMegabytes = Math.round(process.resourceUsage().maxRSS / 1024);
    console.log(
      `${values.place}: ${Math.round(process.uptime())} s, at most ${peakMegabytes} MB resident in the driver`,
    );
    assert.ok(peakMegabytes < 1024, "the rows must not be in the driver's memory outside the heap either");
  } finally {
    await tutti.close();
    await cluster?.close();
  }
}
