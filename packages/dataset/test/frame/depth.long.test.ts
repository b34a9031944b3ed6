import { afterAll, describe, expect, test } from "vitest";
import { createContext, type Context } from "../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const day = (n: number) => tutti.createDataFrame([{ day: n, amount: 1 }]);
const numbers = () => tutti.rangeFrame(0, 3);

/** Applies a step to a frame many times, as a loop does. */
function repeat<F>(start: F, count: number, step: (frame: F, index: number) => F): F {
  let frame = start;
  for (let index = 0; index < count; index += 1) frame = step(frame, index);
  return frame;
}

describe("a frame that grows in a loop runs", () => {
  test("as a union of the days of several years, in their order", async () => {
    const years = repeat(day(0), 800, (frame, index) => frame.union(day(index + 1)));
    const rows = await years.collect();
    expect(rows.map((row) => row.day)).toEqual(Array.from({ length: 801 }, (_, index) => index));
  });

  test("as a union that is cut into stages", async () => {
    const cut: Context = createContext({ partitionedPlans: "always" });
    const part = (n: number) => cut.createDataFrame([{ n }]);
    const all = repeat(part(0), 40, (frame, index) => frame.union(part(index + 1)));
    expect(await all.count()).toBe(41);
    await cut.close();
  });

  test("as thousands of filters", async () => {
    const left = repeat(numbers(), 2500, (frame, index) => frame.filter((row) => row.id.ne(index + 2)));
    expect(await left.collect()).toEqual([{ id: 0n }, { id: 1n }]);
    expect((await left.explain()).match(/^ *Filter/gm)).toHaveLength(2501);
  });

  test("as thousands of renamed columns", async () => {
    const renamed = repeat(numbers().toDF("n0") as ReturnType<typeof tutti.table>, 3000, (frame, index) =>
      frame.withColumnRenamed(`n${index}`, `n${index + 1}`),
    );
    expect((await renamed.schema()).map(({ name }) => name)).toEqual(["n3000"]);
    expect(await renamed.count()).toBe(3);
  });
});

describe("a frame with too many nested steps", () => {
  const sumOf = (count: number) => repeat(numbers(), count, (frame) => frame.withColumn("id", (row) => row.id.plus(1)));

  test("is refused with advice", async () => {
    await expect(sumOf(1200).collect()).rejects.toMatchObject({
      code: "invalid-plan",
      message: expect.stringContaining("call cache() after every few hundred operations") as string,
    });
  });

  test("runs if the program follows the advice", async () => {
    const cached = repeat(numbers(), 12, (frame) =>
      repeat(frame, 100, (inner) => inner.withColumn("id", (row) => row.id.plus(1))).cache(),
    );
    expect(await cached.collect()).toEqual([{ id: 1200n }, { id: 1201n }, { id: 1202n }]);
  });

  test("is refused with the same code when one expression is the cause", () => {
    const condition = () => numbers().filter((row) => repeat(row.id.eq(0), 20_000, (so) => so.not()));
    expect(condition).toThrow(expect.objectContaining({ code: "invalid-plan" }));
  });
});

test("a thousand filters as text run as one", async () => {
  expect(await repeat(tutti.rangeFrame(1010), 1000, (frame, id) => frame.filter(`id <> ${id}`)).count()).toBe(10);
});
