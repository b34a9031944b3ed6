import { expect, test } from "vitest";
import { sortBlocks } from "../../../src/rdd/shuffle/external-sort.ts";
import { drain } from "../drain.ts";
import { blocksOf, taskWithBudget } from "../tasks/budget.ts";

const byValue = { keyOf: (row: unknown) => row, isAscending: true };

test.each([
  [1, 5],
  [2, 1500],
  [3, 4],
  [7, 9],
  [12, 1],
  [70, 3],
])("%i spilled runs of %i rows give a stable sort in both directions", async (runCount, length) => {
  const blocks = blocksOf(runCount, length, (position) => position);
  const keyOf = (row: unknown) => (Number(row) * 37 + 11) % 23;
  for (const direction of [1, -1]) {
    const sorted = await drain(sortBlocks(blocks, { keyOf, isAscending: direction === 1 }, taskWithBudget(0).context));
    expect(sorted.flat()).toEqual(blocks.flat().sort((left, right) => direction * (keyOf(left) - keyOf(right))));
    expect(sorted[0]).toHaveLength(Math.min(1024, runCount * length));
  }
});

test("rows of which only some are their own keys are merged by their keys", async () => {
  const order = { keyOf: (row: unknown) => Math.abs(Number(row)), isAscending: true };
  expect(
    await drain(
      sortBlocks(
        [
          [1, -4],
          [2, 3],
        ],
        order,
        taskWithBudget(0).context,
      ),
    ),
  ).toEqual([[1, 2, 3, -4]]);
});

test.each([
  ["nothing if the rows fit exactly", 3, 120, 0],
  ["only full runs", 5, 40, 40],
  ["each row once for 32 runs", 31, 0, 310],
  ["each row twice for more runs", 32, 0, 640],
])("a sort spills %s", async (_, blockCount, bytesMax, rowCount) => {
  const { context, spilled } = taskWithBudget(bytesMax);
  await drain(sortBlocks(blocksOf(blockCount, 10, Number), byValue, context));
  expect(spilled.flat()).toHaveLength(rowCount);
});

test("wide rows are spilled and merged in small chunks", async () => {
  const { context, spilled } = taskWithBudget(0);
  const sorted = await drain(
    sortBlocks(
      blocksOf(2, 8, (n) => String(n).padEnd(20_000)),
      byValue,
      context,
    ),
  );
  expect(new Set([...spilled, ...sorted].map(({ length }) => length))).toEqual(new Set([4]));
});
