import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { startLocalCluster } from "../../../runtime/test/cluster/local-cluster.ts";
import { createContext } from "../../src/index.ts";
import { stubS3 } from "../files/s3/stub-s3.ts";
import { openWithFolder } from "../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);

/**
 * Release 0.3.0 has overwritten the output with the row 0, appended 1, appended 2 with the key `second`, and closed its
 * driver.
 */
const sample = JSON.parse(readFileSync(new URL("detached-keys.json", import.meta.url), "utf8")) as {
  readonly nodes: Record<string, string>;
  readonly objects: Record<string, string>;
};

test("the key and the append of a closed run of release 0.3.0 still count", async () => {
  for (const [key, content] of Object.entries(sample.objects)) store.put(key, content);
  const centuryMs = 100 * 365 * 24 * 3_600_000;
  const previousSecret = Buffer.from("the secret of the stored sample of receipts");
  const master = { resultRetentionMs: centuryMs, previousSecret };
  const cluster = await startLocalCluster({ workerCount: 1, nodes: sample.nodes, master });
  onTestFinished(cluster.close);
  const executor = (await cluster.comeBack()).detachedAs("load");
  expect((await executor.detached!.receipts()).size).toBe(2);
  await using next = createContext({ executor, ownsExecutor: false });
  const append = (id: number) =>
    next
      .rangeFrame(id, id + 1)
      .write.mode("append")
      .json("s3://lake/out");
  await expect(append(1)).rejects.toThrow("equal append");
  await next.withWriteKey("second", () => append(20));
  await append(3);
  const rows = await tutti.read.json("s3://lake/out").orderBy("id").collect();
  expect(rows.map((row) => Number(row["id"]))).toEqual([0, 1, 2, 3]);
});
