// Runs quick tests one after another, and reports each result to run-tests.ts.
import { once } from "node:events";
import path from "node:path";
import { inspect } from "node:util";
import { BaseSequencer, createVitest, type Reporter, type TestSpecification } from "vitest/node";
import { quickProject, timeouts } from "../../vitest.config.ts";
import type { Report, Selection } from "./run-tests.ts";

class InGivenOrder extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(files);
  }
}

const send = (report: Report): void => void process.send?.(report);
const reporter: Reporter = {
  onTestCaseResult(test) {
    const { id, fullName, module } = test;
    const { state, errors } = test.result();
    if (state === "passed") send({ passed: { id, file: module.moduleId, ms: test.diagnostic()?.duration ?? 0 } });
    if (state === "failed") send({ failure: `${path.basename(module.moduleId)}: ${fullName}: ${errors[0]?.message}` });
  },
  onTestModuleEnd(module) {
    if (module.state() === "failed") send({ failure: `${module.moduleId}: ${module.errors()[0]?.message}` });
  },
};

const [selection] = (await once(process, "message")) as [Selection];
// Only the tests and their children load the changed sources.
process.env["NODE_OPTIONS"] = `--import=${new URL("load-texts.ts", import.meta.url).href}`;
const vitest = await createVitest({
  ...quickProject(["packages/*"]),
  ...timeouts,
  config: false,
  watch: false,
  maxWorkers: 1,
  sequence: { sequencer: InGivenOrder },
  reporters: [reporter],
  setupFiles: ["checks/resolve-sources.ts", "checks/reset-process.ts", "mutants/trace-tests.ts"].map((file) =>
    path.join(import.meta.dirname, "..", file),
  ),
});
const specifications =
  "filters" in selection
    ? await vitest.globTestSpecifications([...selection.filters])
    : [...Map.groupBy(selection.tests, ({ file }) => file)].map(([file, tests]) =>
        vitest.getRootProject().createSpecification(file, { testIds: tests.map(({ id }) => id) }),
      );
const { unhandledErrors } = await vitest.runTestSpecifications(specifications);
send({
  failure: unhandledErrors.length > 0 ? `an error outside of the tests: ${inspect(unhandledErrors[0])}` : undefined,
});
