import { expect, test } from "vitest";
import { closureCases } from "./cases.ts";
import { runCase } from "./run-cases.ts";

const arriving = closureCases.filter((one) => one.refused === undefined);
const refused = closureCases.filter((one) => one.refused !== undefined);

test.each(arriving)("$group: $name arrives whole", async (one) => {
  expect(await runCase(one)).toBeUndefined();
});

test.each(refused)("$name is refused with its reason", async (one) => {
  expect(await runCase(one)).toBeUndefined();
});
