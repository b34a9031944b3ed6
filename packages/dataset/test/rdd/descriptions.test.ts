import { writeFileSync } from "node:fs";
import { inspect } from "node:util";
import { scratchFolder } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const numbers = tutti.range(4, { partitionCount: 2 });
const mapped = (length: number) => Array.from({ length }).reduce<typeof numbers>((rdd) => rdd.map(Number), numbers);

test("toDebugString draws the lineage, and lists the stages", async () => {
  const cached = tutti.parallelize([["a", 1] as const], { partitionCount: 1 }).persist("DISK_ONLY");
  const rdd = numbers.keyBy(String).partitionBy(3).cogroup(cached).coalesce(2).sortByKey();
  expect(await rdd.toDebugString()).toMatchInlineSnapshot(`
    "sortBy (shuffle)
      └ coalesce (2 partitions)
        └ cogroup (shuffle)
          └ exchange (shuffle, 3 partitions)
            └ map
              └ range (2 partitions)
          └ persist (in disk)
            └ parallelize (1 partitions)

    stage 0 (2 tasks): range → map → exchange
    stage 1 (1 tasks): parallelize → persist
    stage 2 (1 tasks): persisted → exchange
    stage 3 (3 tasks): (exchanged) → cogrouped → collect
    stage 4 (2 tasks): coalesce → sample keys
    stage 5 (1 tasks): sampled keys → choose bounds
    stage 6 (2 tasks): coalesce → cut at bounds
    stage 7 (2 tasks): sorted → collect"
  `);
});

test("an RDD of a file shows its path", async () => {
  const file = `${scratchFolder()}/lines.txt`;
  writeFileSync(file, "a\n");
  expect(await tutti.textFile(file, { partitionCount: 1 }).toDebugString()).toBe(
    `text ${file}\n\nstage 0 (1 tasks): textFile → collect`,
  );
});

test("the name of a stage has at most twenty steps", async () => {
  expect(await mapped(19).toDebugString()).toMatch(/: range( → map){19} → collect$/);
  expect(await mapped(22).toDebugString()).toMatch(/: range( → map){19} → 3 more → collect$/);
});

test("console.log shows the last eight steps", () => {
  expect(inspect(mapped(7))).toBe(`Rdd[range (2 partitions)${" → map".repeat(7)}]`);
  expect(inspect(mapped(8))).toBe(`Rdd[…${" → map".repeat(8)}]`);
});
