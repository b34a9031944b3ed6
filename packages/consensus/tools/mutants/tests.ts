import { fileURLToPath } from "node:url";
import { startChild, type Child } from "./child.ts";
import { endless } from "./simulator.ts";

export interface TestsOrder {
  readonly mutant: string | undefined;
  /** Parts of the names of the test files. */
  readonly files: readonly string[];
}

export interface TestsOutcome {
  readonly failed?: { readonly test: string; readonly file: string } | undefined;
}

/** Runs the tests of the core and of the driver with all mutants in the core. */
export interface Tests {
  /** Returns the first test that fails. It must fail again when repeated, and pass without the mutant. */
  failing(mutant: string | undefined, folder: TestFolder): Promise<string | undefined>;
  close(): void;
}

/** The tests of the driver use real clocks and take much longer than those of the core. */
export type TestFolder = "test/core" | "test/driver";

const script = fileURLToPath(new URL("../mutant-tests.ts", import.meta.url));

/** `loadedWith`: the mutant that is active while the core is loaded. */
export async function startTests(textsFile: string, loadedWith?: string): Promise<Tests> {
  const env = { MUTANT_TEXTS: textsFile, __STRYKER_ACTIVE_MUTANT__: loadedWith ?? "" };
  const start = async (): Promise<Child<TestsOrder, TestsOutcome>> => startChild({ script, env });
  let child = await start();
  const run = async (order: TestsOrder): Promise<TestsOutcome> => {
    const answer = await child.ask(order);
    if (typeof answer !== "string") return answer;
    child = await start();
    return { failed: { test: answer === "late" ? endless : "the process ended", file: order.files[0] ?? "" } };
  };
  return {
    failing: async (mutant, folder) => {
      const { failed } = await run({ mutant, files: [folder] });
      if (failed === undefined || mutant === undefined) return failed?.test;
      const files = [failed.file];
      if (loadedWith === undefined && (await run({ mutant: undefined, files })).failed !== undefined) {
        // This mutant or an earlier one has damaged the state of the process.
        child.close();
        child = await start();
      }
      return (await run({ mutant, files })).failed?.test;
    },
    close: () => child.close(),
  };
}
