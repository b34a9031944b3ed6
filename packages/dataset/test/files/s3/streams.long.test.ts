import { mkdtemp, readdir } from "node:fs/promises";
import path from "node:path";
import { expect, test, vi } from "vitest";
import { createContext, struct, t } from "../../../src/index.ts";
import { memorySink, stream } from "../../../src/streaming/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import { stubS3 } from "./stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);

test("a stream from S3 to S3 waits for its first file, keeps no copies, and continues its checkpoint", async () => {
  const temporary = await mkdtemp(path.join(directory, "tmp-"));
  vi.stubEnv("TMPDIR", temporary);
  await using reading = createContext();
  const keys = stream(reading)
    .schema(struct({ id: t.long }))
    .csv("s3://lake/in/")
    .distinct();
  for (const end of [0, 2, 3]) {
    if (end > 0) await tutti.rangeFrame(end).write.csv(`s3://lake/in/end=${end}`);
    const options = { checkpoint: "s3://lake/checkpoint", trigger: "available-now" } as const;
    await (
      await keys.writeTo({ directory: "s3://lake/out" }, options)
    ).finished;
  }
  expect((await readdir(temporary, { recursive: true })).filter((name) => name.endsWith(".csv"))).toEqual([]);
  const rows = await tutti.read.parquet("s3://lake/out").select("id").orderBy("id").collect();
  expect(rows).toEqual([{ id: 0n }, { id: 1n }, { id: 2n }]);
});

test("an outage of the store does not make a valid file a bad record", async () => {
  await tutti.rangeFrame(3).write.parquet("s3://lake/valid");
  let failuresLeft = 1;
  store.fail = ({ key, headers }) =>
    key.endsWith(".parquet") && headers.range !== undefined && failuresLeft-- > 0 ? 403 : undefined;
  const sink = memorySink();
  const ids = stream(tutti)
    .schema(struct({ id: t.long }))
    .parquet("s3://lake/valid");
  await (
    await ids.writeTo(sink, { trigger: "available-now", badRecords: "skip" })
  ).finished;
  expect([sink.rows.length, failuresLeft < 0]).toEqual([3, true]);
});
