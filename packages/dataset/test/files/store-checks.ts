import { strict as assert } from "node:assert";
import { createTally, type Tally } from "@tutti/testkit";
import { col, createContext, sum, type Context, type ContextOptions } from "../../src/index.ts";

export type Check = (tutti: Context, folder: string) => Promise<void>;

/** Checks that every store of files must pass. `folder` is a new name in the store. */
export const fileChecks: Readonly<Record<string, Check>> = {
  async "text files are written and read again"(tutti, folder) {
    await tutti
      .range(0, 1000, { partitionCount: 3 })
      .map((x) => `line ${x} é`)
      .saveAsTextFile(`${folder}/text`);
    assert.equal(await tutti.textFile(`${folder}/text`).count(), 1000);
    assert.equal(await tutti.textFile(`${folder}/text/part-*1`).first(), "line 333 é");
  },
  async "rows are shuffled between reading and writing"(tutti, folder) {
    const words = tutti.parallelize(["to be", "or not to be"], { partitionCount: 2 });
    await words.saveAsTextFile(`${folder}/words`);
    const counts = tutti
      .textFile(`${folder}/words`)
      .flatMap((line) => line.split(" "))
      .map((word) => [word, 1] as const)
      .reduceByKey((a, b) => a + b);
    await counts.saveAsObjectFile(`${folder}/counts`);
    const read = tutti.objectFile<readonly [string, number]>(`${folder}/counts`);
    assert.deepEqual(await read.sortBy(([word]) => word).collect(), [
      ["be", 2],
      ["not", 1],
      ["or", 1],
      ["to", 2],
    ]);
  },
  async "names keep their special characters"(tutti, folder) {
    await tutti.range(0, 3).saveAsTextFile(`${folder}/a b%+é [1]`);
    assert.equal(await tutti.textFile(`${folder}/a b%+é [1]`).count(), 3);
  },
  async "an existing output is refused, and a missing input is reported"(tutti, folder) {
    await tutti.range(0, 3).saveAsTextFile(`${folder}/once`);
    await assert.rejects(tutti.range(0, 3).saveAsTextFile(`${folder}/once`), { code: "output-exists" });
    await assert.rejects(tutti.textFile(`${folder}/none`).count(), { code: "not-found" });
  },
  async "frames are written and read again in all formats"(tutti, folder) {
    const frame = tutti.rangeFrame(1000).withColumn("half", (c) => c.id.mod(2));
    const answer = await frame.groupBy("half").count().orderBy("half").collect();
    for (const format of ["parquet", "csv", "json"] as const) {
      await frame.write[format](`${folder}/frame-${format}`);
      const read = tutti.read[format](`${folder}/frame-${format}`);
      assert.deepEqual(await read.groupBy("half").count().orderBy("half").collect(), answer, format);
    }
    await frame.write.partitionBy("half").parquet(`${folder}/by-half`);
    assert.equal(await tutti.read.parquet(`${folder}/by-half`).filter(col("half").eq(1)).count(), 500);
    await frame.write.csv(`${folder}/one.csv`, { singleFile: true });
    assert.equal(await tutti.read.csv(`${folder}/one.csv`).count(), 1000);
    await assert.rejects(frame.write.parquet(`${folder}/by-half`), { code: "output-exists" });
    await frame.write.mode("append").parquet(`${folder}/frame-parquet`);
    assert.equal(await tutti.read.parquet(`${folder}/frame-parquet`).count(), 2000);
  },
  async "a Parquet file of several row groups is read in parts"(tutti, folder) {
    const numbers = tutti.rangeFrame(400_000).select(col("id"), col("id").mod(7).as("day"));
    await numbers.write.parquet(`${folder}/days.parquet`, { singleFile: true, compression: "none" });
    const days = tutti.read.parquet(`${folder}/days.parquet`).groupBy("day");
    const totals = await days.agg(() => ({ total: sum(col("id")) })).collect();
    assert.equal(totals.length, 7);
    assert.equal(
      totals.reduce((all, { total }) => all + BigInt(String(total)), 0n),
      79_999_800_000n,
    );
  },
  async "a failed job leaves no output"(tutti, folder) {
    const failing = tutti.range(0, 3).map((x) => {
      if (x === 2) throw new Error("no");
      return x;
    });
    await assert.rejects(failing.saveAsTextFile(`${folder}/failed`), { code: "task-failed" });
    await assert.rejects(tutti.textFile(`${folder}/failed`).count(), { code: "not-found" });
  },
};

export interface Place {
  readonly where: string;
  readonly options: ContextOptions;
  readonly root: string;
}

/** Runs all checks at each place, and those of its store. */
export async function runChecks(
  places: readonly Place[],
  others: Readonly<Record<string, Check>> = {},
): Promise<Tally> {
  const tally = createTally();
  for (const { where, options, root } of places) {
    const tutti = createContext(options);
    for (const [name, check] of Object.entries({ ...fileChecks, ...others })) {
      await tally.check(`${name}, ${where}`, () => check(tutti, root));
    }
    await tutti.close();
  }
  return tally;
}
