import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

/** The mistakes are applied while Node.js loads the files, so each one needs its own process. */
test.each([
  ["nothing-adopted", "2", "one value is chosen for 0:1, noop noop 1 or noop noop 3"],
  ["refusal-counted", "2", "is accepted by a majority of disks"],
  ["last-value-adopted", "3", "one value is chosen for 0:1, noop noop 2 or noop noop 1"],
])("a mistake in slot-paxos is found: %s", (plant, elections, detail) => {
  const script = fileURLToPath(new URL("../../tools/explore.ts", import.meta.url));
  const bounds = [
    "--protocol",
    "slot-paxos",
    "--crashes",
    "0",
    "--proposals",
    "0",
    "--elections",
    elections,
    "--plant",
    plant,
  ];
  const { stdout, status } = spawnSync(process.execPath, ["--conditions=@tutti/source", script, ...bounds]);
  expect(String(stdout)).toContain(detail);
  expect(status).toBe(1);
});
