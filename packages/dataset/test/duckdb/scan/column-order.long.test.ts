import { beforeEach, expect, test } from "vitest";
import { col } from "../../../src/index.ts";
import { vectorAssembler } from "../../../src/ml/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import { stubS3 } from "../../files/s3/stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);

beforeEach(() => {
  for (let day = 0; day < 12; day += 1) store.put(`lake/t/day=${day}/a.csv`, day === 2 ? "b,a\n20,10\n" : "a,b\n1,2\n");
});

const dayOf = (day: number) => tutti.read.csv("s3://lake/t").filter(col("day").eq(day));
const first = { a: 1n, b: 2n, day: 1n };
const second = { a: 10n, b: 20n, day: 2n };

test("a union of filtered partitions matches the columns in the order of the whole table", async () => {
  expect(await dayOf(1).union(dayOf(2)).orderBy("day").collect()).toEqual([first, second]);
  const used = dayOf(2).limit(5);
  await used.count();
  expect(await dayOf(1).union(used).orderBy("day").collect()).toEqual([first, second]);
  expect(await dayOf(1).union(dayOf(2).cache()).orderBy("day").collect()).toEqual([first, second]);
});

test("a union in SQL matches the columns in the order of the whole table", async () => {
  const query = tutti.sql`SELECT * FROM ${dayOf(1)} UNION ALL SELECT * FROM ${dayOf(2)} ORDER BY day`;
  expect(await query.collect()).toEqual([first, second]);
});

test("toDF names the columns of a filtered partition in the order of the whole table", async () => {
  expect(await dayOf(2).toDF("x", "y", "day").collect()).toEqual([{ x: 10n, y: 20n, day: 2n }]);
});

test("toDF after an ML stage names the columns in the order of the whole table", async () => {
  const joined = vectorAssembler({ features: ["a"], output: "v" }).transform(dayOf(2));
  expect(await joined.toDF("x", "y", "day", "v").collect()).toEqual([{ x: 10n, y: 20n, day: 2n, v: [10] }]);
});

test("a union of partitions with the same columns opens only the partitions that its filters keep", async () => {
  store.fail = ({ key }) => (/day=[3-9]/.test(key) ? 403 : undefined);
  expect(await dayOf(1).union(dayOf(10)).count()).toBe(2);
  expect(await dayOf(2).select("a").toDF("x").collect()).toEqual([{ x: 10n }]);
});
