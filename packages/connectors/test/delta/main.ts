// Tests @tutti/connectors/delta against Python's deltalake: each reads what the other has written.
//
//   --only NAMES   some of: store, types, reads, writes, changes, upkeep, streams, concurrency, cuts, s3
//   --seed N       of the random changes
import { deepStrictEqual, ok } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { createContext } from "@tutti/dataset";
import { chooseNames, createTally, checkCommitCuts, startCuttingProxy } from "@tutti/testkit";
import { startS3 } from "../../../dataset/test/files/s3/start-s3.ts";
import { deltaTable, type DeltaTable } from "../../src/delta/index.ts";
import { checkDeltaStore } from "./check-delta-store.ts";
import { checkReads } from "./check-reads.ts";
import { checkTypes } from "./check-types.ts";
import { checkWrites } from "./check-writes.ts";
import { startJudge, type DeltaTrial } from "./start-judge.ts";
import { checkChanges } from "./check-changes.ts";
import { checkConcurrency } from "./check-concurrency.ts";
import { checkUpkeep } from "./check-upkeep.ts";
import { checkStreams } from "./check-streams.ts";

// Neither the zone of the process nor that of the context may change a value.
process.env["TZ"] = "Pacific/Kiritimati";
const tutti = createContext({ timeZone: "America/St_Johns" });

const { values } = parseArgs({ options: { only: { type: "string" }, seed: { type: "string", default: "1" } } });
const tally = createTally();
const root = mkdtempSync(path.join(tmpdir(), "tutti-delta-"));
const { python, close } = startJudge();
let tableCount = 0;
const trial: DeltaTrial = {
  tutti,
  python,
  check: tally.check,
  seed: Number(values.seed),
  newPath: () => path.join(root, `table${(tableCount += 1)}`),
};

const parts: Readonly<Record<string, (trial: DeltaTrial) => Promise<void>>> = {
  store: () => checkDeltaStore(tally, tutti, trial.newPath),
  types: checkTypes,
  reads: checkReads,
  writes: checkWrites,
  changes: checkChanges,
  upkeep: checkUpkeep,
  streams: checkStreams,
  concurrency: () => checkConcurrency(trial, trial.newPath()),
  cuts: () =>
    tally.check("maybeApplied tells a lost connection before a commit from one during it", async () => {
      const s3 = await startS3("lake");
      await using proxy = await startCuttingProxy(Number(new URL(s3.address).port));
      Object.assign(process.env, s3.environment, { AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${proxy.port}` });
      const check = (write: (table: DeltaTable) => Promise<unknown>): Promise<void> =>
        checkCommitCuts(proxy, {
          early: /^PUT \S+\.parquet/,
          commit: /^PUT \S+_delta_log\/\d+\.json/,
          async create() {
            const table = deltaTable(`s3://lake/table${(tableCount += 1)}`);
            await tutti.sparkSql`select 7L as id`.write.to(table);
            return { write: () => write(table), count: () => tutti.read.from(table).count() };
          },
        });
      try {
        await check((table) => tutti.rangeFrame(1).write.mode("append").to(table));
        await check((table) => table.merge(tutti.rangeFrame(1), { on: ["id"], whenNotMatched: [{ insert: "all" }] }));
      } finally {
        await s3.stop();
      }
    }),
  async s3() {
    const s3 = await startS3("lake");
    Object.assign(process.env, s3.environment);
    try {
      await checkDeltaStore(tally, tutti, () => `s3://lake/table${(tableCount += 1)}`);
      const { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION } = s3.environment;
      const options = {
        AWS_ACCESS_KEY_ID,
        AWS_SECRET_ACCESS_KEY,
        AWS_REGION,
        AWS_ENDPOINT_URL: s3.address,
        AWS_ALLOW_HTTP: "true",
      };
      await checkConcurrency(trial, "s3://lake/busy", options);
      await tally.check("vacuum on S3 removes only unused files", async () => {
        const table = deltaTable("s3://lake/busy");
        const before = await tutti.read.from(table).orderBy("id").collect();
        ok((await table.vacuum(tutti, { retentionHours: 0, enforceRetentionDuration: false })).length > 0);
        deepStrictEqual(
          await python("result = query(path, 'select * from t order by id', None, options).to_pylist()"),
          before,
        );
      });
    } finally {
      await s3.stop();
    }
  },
};
try {
  for (const name of chooseNames(Object.keys(parts), values.only)) await parts[name]?.(trial);
} finally {
  close();
  await tutti.close();
  rmSync(root, { recursive: true });
}
process.exitCode = tally.finish();
