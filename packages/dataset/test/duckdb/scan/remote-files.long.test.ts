import { stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { col, createContext, inputFileName, sum, type Context, type QueryProgress } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import { serveFolder } from "../../files/http/serve-folder.ts";

const { tutti, directory } = await openWithFolder();
const web = await serveFolder(directory);
afterAll(() => web.close());

async function save(name: string, content: string | Uint8Array): Promise<string> {
  await writeFile(path.join(directory, name), content);
  return `${web.address}/${name}`;
}

const wide = tutti.rangeFrame(400_000).select(
  ...["a", "b", "c", "d", "e"].map((name, index) =>
    col("id")
      .times(7919 + index)
      .mod(999_983)
      .as(name),
  ),
);
await wide.write.parquet(path.join(directory, "wide.parquet"), { singleFile: true });

test("one column of a Parquet file is read without transferring the others", async () => {
  const { size } = await stat(path.join(directory, "wide.parquet"));
  const read = tutti.read.parquet(`${web.address}/wide.parquet`);
  const before = web.sentBytes();
  const [first] = await read.agg(() => ({ total: sum(col("c")) })).collect();
  expect(first).toEqual(await wide.agg(() => ({ total: sum(col("c")) })).first());
  expect(web.sentBytes() - before).toBeLessThan(size * 0.25);
  // The other columns come when they are needed.
  const others = ["a", "b", "c", "d", "e"];
  expect(await read.orderBy("a", "b").take(5)).toEqual(await wide.orderBy("a", "b").take(5));
  expect(web.sentBytes() - before).toBeLessThan(size * 1.1);
  expect(await read.select(...others).count()).toBe(400_000);
  expect(await read.select(inputFileName().as("file")).first()).toEqual({ file: `${web.address}/wide.parquet` });
});

test("tasks of a query in parts transfer their own rows and columns", async () => {
  const parted = createContext({ partitionedPlans: "always", partitionCount: 4 });
  try {
    const local = path.join(directory, "wide.parquet");
    const { size } = await stat(local);
    const totals = (from: Context) =>
      from.read
        .parquet(from === parted ? `${web.address}/wide.parquet` : local)
        .select(col("a").mod(2).as("half"), col("c"))
        .groupBy("half")
        .agg(() => ({ total: sum(col("c")) }))
        .orderBy("half")
        .collect();
    const before = web.sentBytes();
    expect(await totals(parted)).toEqual(await totals(tutti));
    // Two of five columns, once.
    expect(web.sentBytes() - before).toBeGreaterThan(size * 0.3);
    expect(web.sentBytes() - before).toBeLessThan(size * 0.5);
  } finally {
    await parted.close();
  }
});

test("text files of a web server have the rows that they have on this machine", async () => {
  const csv = "id;name\n1;Zoë\n2;Åse\n";
  const rows = [
    { id: 1n, name: "Zoë" },
    { id: 2n, name: "Åse" },
  ];
  for (const url of [
    await save("a.csv", csv),
    await save("b 1.csv", Buffer.from(`\ufeff${csv}`, "utf16le")),
    await save("c.csv.gz", gzipSync(csv)),
    `${web.address}/whole/a.csv`,
  ]) {
    expect(await tutti.read.csv(url).collect(), url).toEqual(rows);
  }
  const json = await save("a.json", '{"id":1,"name":"Zoë"}\n{"id":2,"name":"Åse"}\n');
  expect(await tutti.read.json(json).collect()).toEqual(rows);
  expect(await tutti.read.text(json).count()).toBe(2);
});

test("the progress of a query tells how much of its remote files is copied, until all is", async () => {
  const names = ["a.parquet", "b.parquet", "c.parquet"];
  for (const name of names) {
    await tutti
      .rangeFrame(200_000)
      .write.parquet(path.join(directory, name), { singleFile: true, compression: "none" });
  }
  const read = tutti.read.parquet(names.map((name) => `${web.address}/${name}`));
  const copied: QueryProgress["copied"][] = [];
  const rows = await read
    .agg(() => ({ total: sum(col("id")) }))
    .collect({ onProgress: (one) => copied.push(one.copied) });
  expect(rows).toEqual([{ total: 59_999_700_000n }]);
  const last = copied.findLast((one) => one !== undefined);
  expect(last?.bytesTotal).toBeGreaterThan(600_000 * 7);
  expect(last?.bytesDone).toBe(last?.bytesTotal);
  // A second query finds the copies.
  await read
    .agg(() => ({ total: sum(col("id")) }))
    .collect({ onProgress: (one) => expect(one.copied).toBeUndefined() });
});

test("presigned addresses are read, and their signatures are in no plan and no error", async () => {
  const signature = `X-Amz-Signature=secret&X-Amz-Credential=${"k".repeat(300)}`;
  await save("bills.csv.gz", gzipSync("id\n1\n2\n"));
  const url = `${web.address.replace("//", "//ada:secret@")}/bills.csv.gz?${signature}`;
  expect(await tutti.textFile(url).count()).toBe(3);
  const bills = tutti.read.csv(url);
  expect(await bills.count()).toBe(2);
  const missing = tutti.read.csv(url.replace("bills", "no-bills"));
  const error = await missing.collect().then(String, String);
  for (const text of [await bills.explain(), error]) {
    expect(text).toContain("bills.csv.gz");
    expect(text).not.toMatch(/secret|kkk/);
  }
});
