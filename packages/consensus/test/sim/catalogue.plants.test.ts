import { runJson } from "@tutti/testkit";
import { expect, test } from "vitest";
import { slotPlants } from "../../tools/slot-plants.ts";
import { textsOf } from "../../tools/text-plants.ts";
import { zabPlants } from "../../tools/zab-plants.ts";

interface Summary {
  readonly planted: number;
  /** The mistakes that their script does not show, each with the reason. */
  readonly notByScript: readonly string[];
}

/**
 * If a change of the code makes a script fail to show its mistake, renew it with
 * `npm run sim -- catalogue --write-scripts`.
 */
test("the script of every planted mistake shows it, and passes without the mistake", async () => {
  const catalogue = new URL("../../tools/catalogue.ts", import.meta.url);
  const { planted, notByScript } = (await runJson(catalogue, ["--scripts", "--json"])) as Summary;
  expect(notByScript).toEqual([]);
  expect(planted).toBeGreaterThan(100);
});

test.each([...zabPlants, ...slotPlants])("the planted mistake applies to the code: $name", (plant) => {
  expect(textsOf(plant).length).toBeGreaterThan(0);
});
