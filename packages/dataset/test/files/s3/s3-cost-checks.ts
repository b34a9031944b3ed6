import { strict as assert } from "node:assert";
import type { Tally } from "@tutti/testkit";
import { findFiles } from "../../../src/files/find-files.ts";
import { locate } from "../../../src/files/location.ts";
import { openWriter } from "../../../src/files/read-file.ts";
import { col, createContext, md5, t } from "../../../src/index.ts";
import { meterStore, type StoreMeter } from "./meter-store.ts";

const root = "s3://tutti/costs";

/** Checks how much queries transfer. A sample has partitions in one format, and a smaller CSV file. */
export async function checkCosts(
  tally: Tally,
  { address, isSample }: { readonly address: string; readonly isSample: boolean },
): Promise<void> {
  const meter = await meterStore(address);
  process.env["AWS_ENDPOINT_URL_S3"] = meter.address;
  const tutti = createContext();
  const hashes = (count: number) => tutti.rangeFrame(count).withColumn("hash", md5(col("id").cast(t.string)));
  const formats = ["parquet", "csv", "json"] as const;
  for (const format of isSample ? formats.slice(0, 1) : formats) {
    await tally.check(
      `a filter on one of 100 partitions transfers 1.2 times its bytes in 20 requests at most: ${format}`,
      async () => {
        const table = `${root}/${format}`;
        await hashes(2_000_000).withColumn("day", col("id").mod(100)).write.partitionBy("day")[format](table);
        const bytes = await bytesOf(`${table}/day=42`);
        const rows = await metered(meter, bytes, () => tutti.read[format](table).filter(col("day").eq(42)).collect());
        assert.equal(rows.length, 20_000);
        assert.ok(meter.bytes <= 1.2 * bytes && meter.requestCount <= 20);
      },
    );
  }
  await tally.check("a filter transfers only the row groups that can match", async () => {
    await hashes(1_200_000).write.parquet(`${root}/groups`);
    const bytes = await bytesOf(`${root}/groups`);
    const rows = await metered(meter, bytes, () =>
      tutti.read.parquet(`${root}/groups`).filter(col("id").eq(700_000)).collect(),
    );
    assert.equal(rows.length, 1);
    assert.ok(meter.bytes <= 0.15 * bytes);
  });
  await tally.check("the first row of a large CSV file transfers 16 MB at most", async () => {
    await writeCsv(`${root}/large.csv`, isSample ? 1e8 : 2e9);
    const bytes = await bytesOf(`${root}/large.csv`);
    const row = await metered(meter, bytes, () => tutti.read.csv(`${root}/large.csv`).first());
    assert.equal(row?.["id"], 0n);
    assert.ok(meter.bytes <= 16_000_000);
  });
  await tally.check("a large object is copied in parts if the store rejects a single copy", async () => {
    const bytes = await bytesOf(`${root}/large.csv`);
    const { files, path } = locate(`${root}/large.csv`);
    meter.rejectsCopies = true;
    await files.rename(path, `${path}.moved`);
    assert.equal(await bytesOf(`${root}/large.csv.moved`), bytes);
    const reader = await files.openRead(`${path}.moved`);
    // Each block ends with its number.
    for (let block = 0; header.length + (block + 1) * blockBytes <= bytes; block += 7) {
      const line = await reader.read(header.length + (block + 1) * blockBytes - lineBytes, lineBytes);
      assert.equal(String(line), lineOf(block));
    }
  });
  await tutti.close();
  process.env["AWS_ENDPOINT_URL_S3"] = address;
  meter.close();
}

/** Runs a query, and prints its traffic beside the `bytes` of its input. */
async function metered<T>(meter: StoreMeter, bytes: number, query: () => Promise<T>): Promise<T> {
  Object.assign(meter, { requestCount: 0, bytes: 0 });
  const result = await query();
  console.log(
    `  ${meter.bytes} bytes for ${bytes} (${(meter.bytes / bytes).toFixed(3)}) in ${meter.requestCount} requests`,
  );
  return result;
}

async function bytesOf(name: string): Promise<number> {
  return (await findFiles(name)).reduce((sum, { bytes }) => sum + bytes, 0);
}

const header = "id,note\n";
const lineBytes = 100;
const blockBytes = 10_000_000;

function lineOf(id: number): string {
  return `${`${id},`.padEnd(lineBytes - 1, "x")}\n`;
}

async function writeCsv(name: string, bytes: number): Promise<void> {
  const writer = await openWriter(name);
  await writer.append(header);
  for (let block = 0; block * blockBytes < bytes; block += 1)
    await writer.append(Buffer.alloc(blockBytes, lineOf(block)));
  await writer.close();
}
