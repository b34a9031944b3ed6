import { expect, test } from "vitest";
import { resultOf } from "../../src/driver/calls/result-of.ts";
import { zab } from "../../src/index.ts";
import { nothing } from "./single-member.ts";
import { VirtualEnsemble } from "./virtual-ensemble.ts";

test("a rejection names the error of the machine, if it has one", () => {
  const rejected = { position: 1n, rejected: true, answer: nothing };
  expect(() => resultOf(rejected)).toThrow(/rejected the request$/);
  expect(() => resultOf({ ...rejected, thrown: new Error("no funds") })).toThrow(/rejected the request: no funds$/);
});

test("on a removed member, a call without a timeout ends soon, and one with a timeout waits for it", async () => {
  const ensemble = await VirtualEnsemble.start(zab());
  const { leader, followers } = ensemble;
  const [removed = 0, other = 0] = followers;
  await ensemble.finish(ensemble.replica(leader).reconfigure([leader, other]));
  await ensemble.run(1000);
  const patient = ensemble.write(removed, 1, { timeoutMs: 12_000 });
  expect(await ensemble.finish(ensemble.write(removed, 2))).toContain("[removed]");
  expect(await ensemble.finish(patient)).toContain("[timeout]");
});
