// Runs simulations one after another, and reports each result to scripts/mutants/run-tests.ts. Its filters are seeds.
import { once } from "node:events";
import { traceTest } from "../../../../scripts/mutants/load-texts.ts";
import type { Report, Selection } from "../../../../scripts/mutants/run-tests.ts";

/** Waits until the report is sent, because the next run may never end. */
const send = (report: Report): Promise<unknown> => new Promise((resolve) => process.send?.(report, resolve));

const [selection] = (await once(process, "message")) as [Selection];
// The core must load after load-texts.ts.
const { suites } = await import("./suites.ts");
// The suites take turns, so that the first runs of a mutant differ most.
const ids =
  "tests" in selection
    ? selection.tests.map(({ id }) => id)
    : selection.filters.flatMap((seed) => [...suites.keys()].map((name) => `${name}, seed ${seed}`));
for (const id of ids) {
  const [file = "", seed] = id.split(", seed ");
  traceTest(id);
  const startMs = performance.now();
  let violation: string | undefined;
  try {
    violation = suites.get(file)?.(Number(seed)).violation;
  } catch (thrown) {
    violation = String(thrown);
  }
  const ms = performance.now() - startMs;
  await send(violation === undefined ? { passed: { id, file, ms } } : { failure: `${id}: ${violation}` });
}
await send({ failure: undefined });
