import { readFileSync } from "node:fs";
import { isMarkedDay } from "@tutti/stdx";
import { expect, test } from "vitest";
import { reviveClosures } from "../../src/internal.ts";

const sample = JSON.parse(readFileSync(new URL("captured-days.json", import.meta.url), "utf8")) as { closures: string };

test("a stored function of release 0.2.0 keeps its captured dates apart from timestamps", async () => {
  const [datesOf] = await reviveClosures(Buffer.from(sample.closures, "base64"));
  expect((datesOf!() as Date[]).map((date) => [date.getTime(), isMarkedDay(date)])).toEqual([
    [86_400_000, true],
    [-86_400_000, true],
    [86_400_000, false],
  ]);
});
