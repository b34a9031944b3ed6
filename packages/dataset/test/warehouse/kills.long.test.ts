import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { scaled } from "@tutti/testkit";
import { expect, test } from "vitest";
import { stubS3 } from "../files/s3/stub-s3.ts";
import { openWarehouse } from "./open-warehouse.ts";

const store = await stubS3(tmpdir());
const creation = "create table t (n int) partitioned by (p string); insert into t values (1, 'a'), (1, 'b')";
/** The distance of the steps at which a writer is stopped. */
const stride = Math.ceil(8 / scaled(1));
const rows = "values (2, 'b'), (2, 'c') v(n, p)";

test.each([
  [`insert overwrite t ${rows}`, "table t", "2 b,2 c"],
  [rows, "select * from parquet.`${dir}/warehouse/t`", "1 a,2 b,2 c"],
])(
  "a process that is killed at any step leaves the old or the new rows: %s",
  { timeout: 900_000 },
  async (text, query, after) => {
    const seen = new Set<string>();
    for (let count = 1; ; count += stride) {
      const { run, directory } = openWarehouse({ sqlReadsFiles: true });
      await run(creation);
      const { signal, status, stderr } = spawnSync(process.execPath, [
        "--conditions=@tutti/source",
        `${import.meta.dirname}/killed-writer.ts`,
        directory,
        String(count),
        text,
      ]);
      if (status === 0) break;
      expect(signal, String(stderr)).toBe("SIGKILL");
      seen.add(String(await run(query)));
      expect(await run("insert overwrite t values (3, 'b'); select * from parquet.`${dir}/warehouse/t`")).toEqual([
        "3 b",
      ]);
    }
    expect([...seen]).toEqual(["1 a,1 b", after]);
  },
);

test(
  "on S3, a writer that is cut off at any request leaves the old or the new rows",
  { timeout: 900_000 },
  async () => {
    const seen = new Set<string>();
    for (let count = 1, left = 0; left <= 0; count += stride) {
      const { run } = openWarehouse({}, `s3://lake/${count}`);
      await run(creation);
      left = count;
      store.fail = ({ method }) => (["PUT", "DELETE"].includes(method) && (left -= 1) <= 0 ? 403 : undefined);
      await Promise.allSettled([run(`insert overwrite t ${rows}`)]);
      store.fail = () => undefined;
      seen.add(String(await openWarehouse({}, `s3://lake/${count}`).run("table t")));
    }
    expect([...seen]).toEqual(["1 a,1 b", "2 b,2 c"]);
  },
);
