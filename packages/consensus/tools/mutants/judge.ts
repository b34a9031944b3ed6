import type { Mutant } from "../../../../scripts/mutants/make-mutants.ts";
import { endless, startSimulator } from "./simulator.ts";
import { suites } from "./suites.ts";
import { startTests, type TestFolder } from "./tests.ts";

export type Verdict = Pick<Mutant, "id" | "file" | "line" | "operator" | "original" | "replacement" | "context"> & {
  readonly ms: number;
  /** The number of runs that reached the mutant. */
  readonly runs: number;
} & (
    | { readonly kind: "killed"; readonly by: string; readonly seed: number | undefined; readonly reason: string }
    /** `differs`: the trace of a run was different, but correct. */
    | { readonly kind: "survived"; readonly differs: boolean }
  );

interface Simulated {
  readonly kill: Kill | undefined;
  readonly count: number;
  readonly isLost: boolean;
  readonly differs: boolean;
}

type Kill = { readonly by: string; readonly seed: number | undefined; readonly reason: string };

export interface Judge extends AsyncDisposable {
  judge(mutant: Mutant): Promise<Verdict>;
}

interface Run {
  readonly suite: string;
  readonly seed: number;
  /** The hash of the trace without any mutant. */
  readonly traceHash: number;
}

/** The number of runs of each suite in the first two turns, and of all suites together in the last one. */
const firstRunsMax = 4;
const furtherRunsMax = 24;

const testFolders = ["test/core", "test/driver"] as const satisfies readonly TestFolder[];

/** First runs everything without mutants, to find out which runs reach which mutants. */
export async function createJudge({
  countingFile,
  textsFile,
  seeds,
  runsTests,
}: {
  /** The core with mutants. This copy also records which mutants are reached, and the other one is faster. */
  readonly countingFile: string;
  readonly textsFile: string;
  readonly seeds: readonly number[];
  readonly runsTests: boolean;
}): Promise<Judge> {
  let simulator = await startSimulator(countingFile);
  const { reachedAtLoad } = simulator;
  const reaching = new Map<string, Run[]>();
  for (const { name: suite } of suites) {
    for (const seed of seeds) {
      const { violation, traceHash, reached } = await simulator.run({ suite, seed, mutant: undefined });
      if (violation !== undefined) throw new Error(`${suite}, SEED=${seed}, fails without any mutant: ${violation}`);
      for (const id of reached) reaching.set(id, [...(reaching.get(id) ?? []), { suite, seed, traceHash }]);
    }
  }
  simulator.close();
  simulator = await startSimulator(textsFile);
  const tests = runsTests ? await startTests(textsFile) : undefined;
  for (const folder of testFolders) {
    const failed = await tests?.failing(undefined, folder);
    if (failed !== undefined) throw new Error(`a test fails without any mutant: ${failed}`);
  }
  const renew = async (loadedWith?: string): Promise<void> => {
    simulator.close();
    simulator = await startSimulator(textsFile, loadedWith);
  };
  /** Repeats the runs with the mutant until one fails. */
  const simulateAll = async (id: string, runs: readonly Run[]): Promise<Simulated> => {
    let differs = false;
    for (const [index, { suite, seed, traceHash }] of runs.entries()) {
      const outcome = await simulator.run({ suite, seed, mutant: id });
      const { violation } = outcome;
      differs ||= outcome.traceHash !== traceHash;
      if (violation === undefined) continue;
      const by = violation === endless ? endless : suite;
      return { kill: { by, seed, reason: violation }, count: index + 1, isLost: outcome.isLost === true, differs };
    }
    return { kill: undefined, count: runs.length, isLost: false, differs };
  };
  /** Uses the shared process. Replaces it and repeats the runs if earlier mutants have damaged its state. */
  const simulateShared = async (id: string, runs: readonly Run[]): Promise<Simulated> => {
    const simulated = await simulateAll(id, runs);
    const last = runs[simulated.count - 1];
    if (simulated.kill === undefined || last === undefined) return simulated;
    if (!simulated.isLost && (await simulator.run({ ...last, mutant: undefined })).violation === undefined)
      return simulated;
    await renew();
    if (simulated.isLost) return simulated;
    const again = await simulateAll(id, runs);
    await renew();
    return again;
  };
  const simulateAlone = async (id: string, runs: readonly Run[]): Promise<Simulated> => {
    await renew(id);
    const simulated = await simulateAll(id, runs);
    await renew();
    return simulated;
  };
  const testIn = async (id: string, folder: TestFolder): Promise<Kill | undefined> => {
    if (tests === undefined) return undefined;
    const own = reachedAtLoad.has(id) ? await startTests(textsFile, id) : tests;
    const reason = await own.failing(id, folder);
    if (own !== tests) own.close();
    return reason === undefined ? undefined : { by: reason === endless ? endless : "tests", seed: undefined, reason };
  };
  return {
    judge: async ({ isRefused: _isRefused, ...mutant }) => {
      const startedMs = performance.now();
      const { id } = mutant;
      const simulate = reachedAtLoad.has(id) ? simulateAlone : simulateShared;
      let count = 0;
      let differs = false;
      const simulateSome = async (runs: readonly Run[]): Promise<Kill | undefined> => {
        const simulated = await simulate(id, runs);
        count += simulated.count;
        differs ||= simulated.differs;
        return simulated.kill;
      };
      const { first, second, further } = inTurns(reaching.get(id) ?? []);
      const kill =
        (await simulateSome(first)) ??
        (await testIn(id, "test/core")) ??
        (await simulateSome(second)) ??
        (await testIn(id, "test/driver")) ??
        (await simulateSome(further));
      const shared = { ...mutant, ms: performance.now() - startedMs, runs: count };
      return kill === undefined ? { ...shared, kind: "survived", differs } : { ...shared, ...kill, kind: "killed" };
    },
    [Symbol.asyncDispose]: async () => {
      simulator.close();
      tests?.close();
    },
  };
}

interface Turns {
  /** One run of each suite. */
  readonly first: readonly Run[];
  /** A few more runs of each suite. */
  readonly second: readonly Run[];
  /** The remaining runs, from each suite in turn. */
  readonly further: readonly Run[];
}

function inTurns(runs: readonly Run[]): Turns {
  const counts = new Map<string, number>();
  const ranked = runs.map((run) => {
    const rank = counts.get(run.suite) ?? 0;
    counts.set(run.suite, rank + 1);
    return { run, rank };
  });
  const [first, second, further]: readonly [Run[], Run[], Run[]] = [[], [], []];
  for (const { run, rank } of ranked.toSorted((left, right) => left.rank - right.rank))
    (rank === 0 ? first : rank < firstRunsMax ? second : further).push(run);
  return { first, second, further: further.slice(0, furtherRunsMax) };
}
