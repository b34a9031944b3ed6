import { globSync, mkdirSync } from "node:fs";
import path from "node:path";
import { createContext, expr, type Context, type DataFrame } from "@tutti/dataset";
import { scaledSample } from "@tutti/testkit";
import { expect, test, vi } from "vitest";
import { stubS3 } from "../../../dataset/test/files/s3/stub-s3.ts";
import { openWithFolder } from "../../../dataset/test/open-with-folder.ts";
import { deltaTable } from "../../src/delta/index.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);

const sources = {
  Parquet: {
    write: (frame: DataFrame, ...names: string[]) =>
      frame.write
        .mode("overwrite")
        .partitionBy(...names)
        .parquet("s3://lake/t"),
    read: (context: Context) => context.read.parquet("s3://lake/t"),
  },
  Delta: {
    write: (frame: DataFrame, ...names: string[]) =>
      frame.write
        .mode("overwrite")
        .partitionBy(...names)
        .to(deltaTable("s3://lake/t")),
    read: (context: Context) => context.read.from(deltaTable("s3://lake/t")),
  },
};
const rows = (count: number, fileCount: number): DataFrame =>
  tutti.rangeFrame(count).selectExpr("id", "md5(cast(id as string)) as note", `cast(id % ${fileCount} as int) as p`);

/** Runs a query in a new context. Returns its result, and the bytes that it has transferred as a share of all data files. */
async function measured<T>(query: (context: Context) => Promise<T>): Promise<readonly [T, number]> {
  await using context = createContext();
  const files = [...store.objects].filter(([name]) => name.endsWith(".parquet"));
  store.traffic.bytes = 0;
  const result = await query(context);
  return [result, store.traffic.bytes / files.reduce((sum, [, { body }]) => sum + body.length, 0)];
}

test.each(scaledSample(Object.entries(sources), { stride: 2 }))(
  "first rows and counts of many small %s files transfer a small part",
  async (_, { write, read }) => {
    await write(rows(100_000, 50), "p");
    const queries: readonly (readonly [(frame: DataFrame, context: Context) => Promise<number>, number])[] = [
      [async (frame) => (await frame.take(20)).length, 20],
      [async (frame, context) => (await context.sparkSql`select note from ${frame} limit 7`.collect()).length, 7],
      [async (frame) => (await frame.filter(expr("note like 'a%'")).take(20)).length, 20],
      [(frame) => frame.limit(2001).count(), 2001],
      [(frame) => frame.count(), 100_000],
      [(frame) => frame.filter(expr("p = 7")).count(), 2000],
    ];
    for (const [query, expected] of queries) {
      const [result, share] = await measured((context) => query(read(context), context));
      expect(result, String(query)).toBe(expected);
      expect(share, String(query)).toBeLessThan(0.08);
    }
    const [[rare, all]] = await measured(async (context) => [
      await read(context).filter(expr("id in (49, 7)")).select("id").take(3),
      await read(context).selectExpr("cast(sum(length(note)) as bigint) as n").first(),
    ]);
    expect([new Set(rare as unknown[]), all]).toEqual([new Set([{ id: 7n }, { id: 49n }]), { n: 3_200_000n }]);
  },
);

test.each(scaledSample(Object.entries(sources), { stride: 2, offset: 1 }))(
  "a limit on one large %s file transfers its first row groups",
  async (_, { write, read }) => {
    await write(rows(1_000_000, 1).coalesce(1));
    const [first, share] = await measured((context) => read(context).select("note").take(5));
    expect([first.length, share < 0.2]).toEqual([5, true]);
    const [last] = await measured((context) => read(context).filter(expr("id % 500000 = 499999")).select("id").take(2));
    expect(new Set(last)).toEqual(new Set([{ id: 499_999n }, { id: 999_999n }]));
    await using threads = createContext({ threads: 2, partitionedPlans: "always" });
    expect([await read(threads).count(), await read(threads).limit(130_000).select("id").distinct().count()]).toEqual([
      1_000_000, 130_000,
    ]);
  },
);

test("limits and counts see a file once if several paths name it", async () => {
  await using context = createContext();
  for (const name of ["a", "b"]) await rows(5, 1).coalesce(1).write.parquet(`s3://lake/${name}`);
  const frame = context.read.parquet(["s3://lake/a", "s3://lake/a/*.parquet", "s3://lake/b"]);
  const limited = await Promise.all([1, 7, 12].map(async (count) => (await frame.take(count)).length));
  expect([await frame.count(), (await frame.collect()).length, limited]).toEqual([10, 10, [1, 7, 10]]);
  const file = { path: "s3://lake/a/part-00000.parquet" };
  const schema = [{ name: "id", type: { kind: "long" }, nullable: true }] as const;
  const table = context.read.from({
    name: "t",
    open: () => ({ schema, scan: () => ({ files: [file, { ...file }] }) }),
  });
  for (const query of [() => table.collect(), () => table.count()])
    await expect(query()).rejects.toThrow("more than once");
});

test("limits and counts leave out deleted rows, and pages fit together", async () => {
  await using context = createContext();
  await rows(120, 12).write.partitionBy("p").parquet("s3://lake/plain");
  const names = [...store.objects.keys()].filter((name) => name.endsWith(".parquet"));
  const files = names.map((name, index) => ({
    path: `s3://${name}`,
    deletedRows: Array.from({ length: index < 3 ? 10 : index % 4 }, (_, row) => row),
    ...(index % 2 === 0 && { rowCount: 10, constants: { other: "1" } }),
  }));
  const schema = [{ name: "id", type: { kind: "long" }, nullable: true }] as const;
  const frame = context.read.from({ name: "files", open: () => ({ schema, scan: () => ({ files }) }) });
  const all = await frame.collect();
  const pages = [];
  for (let offset = 0; offset < 120; offset += 7) pages.push(...(await frame.offset(offset).limit(7).collect()));
  expect([await frame.count(), pages.length, new Set(pages)]).toEqual([all.length, all.length, new Set(all)]);
});

test.each(Object.entries(sources))(
  "a context keeps only the copies that a changing %s table still has",
  async (name, { write, read }) => {
    const copies = path.join(directory, name);
    mkdirSync(copies);
    vi.stubEnv("TMPDIR", copies);
    await using context = createContext();
    for (let round = 1; round <= 4; round += 1) {
      await write(rows(10 * round, 2), "p");
      expect(
        (
          await read(context)
            .filter(expr(`id < ${round + 1}`))
            .collect()
        ).length,
      ).toBe(round + 1);
    }
    expect(globSync(path.join(copies, "**/*.parquet"))).toHaveLength(2);
    await read(context).filter(expr("p = 0")).collect();
    store.fail = ({ method, key }) => (method === "GET" && key.endsWith(".parquet") ? 403 : undefined);
    expect(await read(context).collect()).toHaveLength(40);
  },
);
