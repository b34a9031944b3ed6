import path from "node:path";
import { inspect } from "node:util";
import type { Context } from "@tutti/dataset";
import type { BenchmarkCase } from "@tutti/testkit";
import { icebergTable } from "../src/iceberg/index.ts";
import { startPyiceberg } from "../test/iceberg/iceberg-trial.ts";
import { aggregate } from "./aggregate.ts";

const commitCount = 12;
const commitRowCount = 2_000_000;

/** Each run reads the metadata and all manifests again. */
export function icebergCase(tutti: Context, directory: string, isPartitioned: boolean): BenchmarkCase {
  let metadata = "";
  return {
    name: `iceberg: the same aggregate on ${commitCount} commits of pyiceberg${isPartitioned ? " with 20 partitions" : ""}`,
    unit: "rows",
    unitCount: commitCount * commitRowCount,
    reference: "read.parquet of its files",
    targetRatioMax: 1.1,
    async prepare() {
      const { python, close } = startPyiceberg();
      const program = `
        use_files(directory)
        first = pa.array(range(commitRowCount))
        rest = lambda divisor: pc.subtract(first, pc.multiply(pc.divide(first, divisor), divisor))
        same = {"units": rest(1000).cast("int32"), "town": pa.array([f"town{one}" for one in range(20)]).take(rest(20))}
        for part in range(commitCount):
            ids = pc.add(first, part * commitRowCount)
            data = pa.table({"id": ids, "amount": pc.divide(ids, 7.0), **same})
            if part == 0:
                table = create(data.schema, [("town", "identity")] if isPartitioned else [])
            table.append(data)
        result = table.metadata_location`;
      metadata = await python<string>(program, { directory, commitCount, commitRowCount, isPartitioned }).finally(
        close,
      );
    },
    runOurs: async () => inspect(await aggregate(tutti.read.from(icebergTable({ path: metadata })))),
    runReference: async () =>
      inspect(await aggregate(tutti.read.parquet(path.join(metadata, "../../data"), { rawFiles: true }))),
  };
}
