import { expect, onTestFinished, test } from "vitest";
import { createContext } from "../../../src/index.ts";

test("queries read the same rows in memory, whichever of them ends first", async () => {
  const tutti = createContext();
  onTestFinished(() => tutti.close());
  const rows = Array.from({ length: 100 }, (_, x) => ({ x }));
  const frame = tutti.createDataFrame(rows);
  const repeat = async (): Promise<void> => {
    for (let round = 0; round < 10; round += 1) expect(await frame.collect()).toEqual(rows);
  };
  await Promise.all(Array.from({ length: 8 }, repeat));
});
