import { expect, test } from "vitest";
import { createContext, expr, struct, t } from "../../src/index.ts";
import { feeder, type Loose } from "./streams.ts";

test("a join within a day keeps its rows for 25 hours when the clocks go back", async () => {
  await using tutti = createContext({ timeZone: "America/New_York" });
  const row = (key: string, time: string) => [{ key, at: new Date(`2026-${time}Z`) }];
  const lists = [row("a", "10-31T12:00"), row("b", "11-01T12:20"), row("c", "11-01T12:21"), row("a", "11-01T12:30")];
  const condition = expr("key = other and later > at and later <= at + interval 1 day");
  const timed = (rows: Loose): Loose => rows.withWatermark("at", "0 seconds");
  const feed = feeder(tutti, struct({ key: t.string, at: t.timestamp }));
  expect(await feed(lists, (rows) => timed(rows).join(timed(rows).toDF("other", "later"), condition))).toHaveLength(1);
});
