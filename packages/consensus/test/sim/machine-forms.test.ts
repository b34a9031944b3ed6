import { readFileSync } from "node:fs";
import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import type { Machine } from "../../src/index.ts";
import { simulateStack } from "../../src/sim/index.ts";
import { drawForm, drawMemberMachine, withForm } from "../../src/sim/replicas/machine-forms.ts";

test("each member of Machine and AsyncMachine is used by a form", () => {
  const source = readFileSync(new URL("../../src/driver/machine/machine.ts", import.meta.url), "utf8");
  const bodies = source.match(/^export interface (Async)?Machine\b[^]*?^\}/gm)?.join("\n") ?? "";
  const declared = Array.from(bodies.matchAll(/^ {2}(?:readonly )?(\w+)\??[(:]/gm), ([, name]) => name);
  const machine: Machine & { readonly position: bigint } = {
    position: 0n,
    prepare: (txn) => ({ txn }),
    apply: (_position, txn) => txn,
    snapshot: () => [],
    restore: () => undefined,
    leadershipLost: () => undefined,
    throwsUnchanged: true,
  };
  const chance = createPrng(1);
  const used = Array.from({ length: 100 }, () => {
    const member = drawMemberMachine(drawForm(chance, true), chance);
    const formed = withForm(machine, member, {
      clock: { after: () => () => undefined },
      needsPrimaryOrder: true,
      isAlive: () => true,
    });
    return Object.entries(formed).flatMap(([name, value]) => (value === false ? [] : name));
  });
  expect(new Set(used.flat())).toEqual(new Set(declared));
});

test("replicas with slow and asynchronous machines agree, and report true outcomes", async () => {
  const options = { seed: 1, protocol: "zab", voters: 3, durationMs: 800, machineForms: true } as const;
  const { violation, commits } = await simulateStack(options);
  expect([violation, commits > 0]).toEqual([undefined, true]);
});

test("forms are rejected beside options with their own trials", async () => {
  await expect(simulateStack({ seed: 1, machineForms: true, slow: true })).rejects.toThrow(/cannot be combined/);
});
