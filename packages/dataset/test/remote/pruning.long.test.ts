import { afterAll, expect, test } from "vitest";
import { col, createContext, md5, rand, t, type Context } from "../../src/index.ts";
import { openWithFolder } from "../open-with-folder.ts";
import { stubS3 } from "./stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);
const parted = createContext({ partitionedPlans: "always", partitionCount: 2 });
afterAll(() => parted.close());

function days(context: Context, rowCount: number) {
  return context
    .rangeFrame(rowCount)
    .withColumn("hash", md5(col("id").cast(t.string)))
    .withColumn("day", col("id").mod(3));
}

/** Counts the bytes that are requested of each partition from now on. */
function countBytes(): number[] {
  const bytes = [0, 0, 0];
  store.fail = ({ key, headers }) => {
    const [, first, last] = /bytes=(\d+)-(\d+)/.exec(headers.range ?? "") ?? [];
    const day = Number(/day=(\d)/.exec(key)?.[1]);
    if (last !== undefined) bytes[day] = (bytes[day] ?? 0) + Number(last) - Number(first);
    return undefined;
  };
  return bytes;
}

test.each([
  ["parquet", "one stage", tutti],
  ["parquet", "stages", parted],
  ["csv", "one stage", tutti],
  ["json", "one stage", tutti],
] as const)(
  "a filter on a partition column does not transfer the rows of other partitions: %s in %s",
  async (format, _, context) => {
    const output = `s3://lake/${format}`;
    await days(tutti, 240_000)
      .write.partitionBy("day")
      [format](output, { compression: format === "csv" ? "gzip" : "none" });
    const bytes = countBytes();
    const read = context.read[format](output);
    expect(
      await read
        .filter(col("day").eq(1).and(col("id").gt(1)))
        .select("hash")
        .distinct()
        .count(),
    ).toBe(79_999);
    expect(bytes[1]).toBeGreaterThan(1_000_000);
    expect(Math.max(bytes[0] ?? 0, bytes[2] ?? 0)).toBeLessThan(100_000);
    expect(await read.select("hash").distinct().count()).toBe(240_000);
  },
);

test.each(["parquet", "csv", "json"] as const)(
  "filters give the same rows on S3 as on local files: %s",
  async (format) => {
    const rows = [1n, 2n, 3n, null].flatMap((day, index) =>
      ["a", "b"].map((kind) => ({ id: BigInt(index), day, kind })),
    );
    const outputs = [`${directory}/same-${format}`, `s3://lake/same-${format}`];
    for (const output of outputs) await tutti.createDataFrame(rows).write.partitionBy("day", "kind")[format](output);
    const [day, kind] = [col("day"), col("kind")];
    const filters = [
      day.eq(9),
      day.isNull(),
      day.gt(1).and(kind.eq("b")),
      day.eq(1).or(col("id").eq(2)),
      day.eq(1).not(),
      day.gt(rand().minus(1)),
    ];
    for (const filter of filters) {
      const [local, remote] = await Promise.all(
        outputs.map((output) => {
          const read = tutti.read[format](output);
          return read
            .filter(filter)
            .union(read.filter(day.eq(2)))
            .union(read)
            .orderBy("id", "kind")
            .collect();
        }),
      );
      expect(remote).toEqual(local);
    }
  },
);

test("the number of listings does not grow with the number of partitions", async () => {
  const listingCounts = [];
  for (const count of [2, 40]) {
    for (let day = 0; day < count; day += 1) store.put(`lake/list-${count}/day=${day}/hour=0/a.csv`, "id\n1\n");
    let listingCount = 0;
    store.fail = ({ query }) => void (listingCount += Number(query.has("list-type")));
    expect(await tutti.read.csv(`s3://lake/list-${count}`).count()).toBe(count);
    listingCounts.push(listingCount);
  }
  expect(listingCounts[1]).toBe(listingCounts[0]);
});

test("a partition that is being committed is still rejected when its table is read", async () => {
  for (const name of ["day=1/a.csv", "day=2/a.csv", "day=2/_tutti_publishing"])
    store.put(`lake/busy/${name}`, "id\n1\n");
  await expect(tutti.read.csv("s3://lake/busy").count()).rejects.toThrow("day=2 is being committed");
});

test.each([
  ["csv", "id,note\n", (id: number) => `${id},"${"a\n".repeat(50)}"\n`],
  ["json", "", (id: number) => `{"id":${id},"note":"${"a".repeat(100)}"}\n`],
] as const)(
  "the first rows of a large file need only its start, and later rows the whole file: %s",
  async (format, header, lineOf) => {
    store.put(`lake/large/day=0/a.${format}`, header + Array.from({ length: 120_000 }, (_, id) => lineOf(id)).join(""));
    const bytes = countBytes();
    const read = tutti.read[format]("s3://lake/large").select("id", "day");
    expect(await read.take(2)).toEqual([
      { id: 0n, day: 0n },
      { id: 1n, day: 0n },
    ]);
    expect(await read.filter(col("id").gt(99)).first()).toEqual({ id: 100n, day: 0n });
    expect(bytes[0]).toBeLessThan(3_000_000);
    expect(await read.filter(col("id").mod(100_000).eq(7)).take(2)).toEqual([
      { id: 7n, day: 0n },
      { id: 100_007n, day: 0n },
    ]);
    expect(await read.count()).toBe(120_000);
  },
);
