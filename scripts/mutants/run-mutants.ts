// The runner of the suites `mutants` and `quick-mutants`. Both take these flags:
//
//   --sample 60 --seed 1   how many mutants are drawn, and which
//   --only NAME,NAME       repeats these mutants of an earlier run
//   --jobs 2               how many mutants run at once
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { describeMutant, shortened, type MadeMutants, type Mutant } from "./make-mutants.ts";
import { testsByMutant } from "./related-tests.ts";
import { runTests, type Test } from "./run-tests.ts";

/** A kind of tests that may notice a mutant. */
export interface Judge {
  readonly name: string;
  /** The program that runs them, as `runTests` describes. */
  readonly program: URL;
  /** Selects all its tests. */
  readonly filters: readonly string[];
  /** Chooses among the tests that reach a mutant, and orders them. */
  readonly choose: (tests: readonly Test[], mutant: Mutant) => readonly Test[];
}

export const runnerFlags = {
  sample: { type: "string" },
  seed: { type: "string", default: "1" },
  only: { type: "string" },
  jobs: { type: "string", default: "2" },
} as const;

interface Flags {
  /** undefined: all mutants. */
  readonly sample?: string;
  readonly seed: string;
  readonly only?: string;
  readonly jobs: string;
}

/** A judge, and the tests that reach each mutant. */
type Prepared = Judge & { readonly reaching: (mutant: Mutant) => readonly Test[] };

/** Draws mutants, gives each to the judges in turn until one catches it, and prints the verdicts. */
export async function runMutants(made: MadeMutants, judges: readonly Judge[], flags: Flags): Promise<void> {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(1));
  const mutants = flags.only?.split(",").flatMap((name) => named(made.mutants, name)) ?? draw(made.mutants, flags);
  assert.ok(mutants.length > 0, "found no mutants; name a folder of sources, such as packages/coord/src/recipes");
  const texts = made.probedTexts(mutants);
  const prepared: Prepared[] = [];
  for (const judge of judges) {
    const { name, program, filters } = judge;
    console.log(`finding the ${name} that reach ${mutants.length} of ${made.mutants.length} mutants`);
    const baseline = await runTests({ filters }, { program, texts, hangMs: 600_000 });
    assert.ok(baseline.failure === undefined, `the ${name} fail without any mutant: ${baseline.failure}`);
    assert.ok(baseline.passed.length > 0, `no ${name} match ${filters.join(", ")}`);
    const tests = testsByMutant(baseline);
    prepared.push({
      ...judge,
      reaching: (one) => (one.isAtTopLevel() ? baseline.passed : [...(tests.get(one.id) ?? [])]),
    });
  }
  const catchers: string[] = [];
  const queue = mutants.values();
  const work = async (): Promise<void> => {
    for (const mutant of queue) {
      const { catcher, detail } = await verdictOf(mutant, prepared);
      if (catcher !== undefined) catchers.push(catcher);
      console.log(catcher === undefined ? "SURVIVED" : "caught", nameOf(mutant), describeMutant(mutant), `(${detail})`);
    }
  };
  await Promise.all(Array.from({ length: Number(flags.jobs) }, work));
  const shares = judges.map(({ name }) => `${catchers.filter((catcher) => catcher === name).length} by ${name}`);
  console.log(`caught ${catchers.length} of ${mutants.length} mutants: ${shares.join(", ")}`);
}

async function verdictOf(
  mutant: Mutant,
  judges: readonly Prepared[],
): Promise<{ readonly catcher?: string; readonly detail: string }> {
  const tried: string[] = [];
  for (const { name, program, reaching, choose } of judges) {
    const related = reaching(mutant);
    if (related.length === 0) continue;
    const tests = choose(related, mutant);
    const hangMs = 30_000 + 4 * Math.max(...tests.map(({ ms }) => ms));
    const { failure, passed } = await runTests({ tests }, { program, texts: { [mutant.url]: mutant.text() }, hangMs });
    if (failure !== undefined) return { catcher: name, detail: shortened(failure) };
    tried.push(`${passed.length} of ${related.length} ${name}`);
  }
  return { detail: tried.join(", ") || "nothing reaches it" };
}

/** The name does not depend on the line number, so it stays valid while the code around it changes. */
function nameOf({ file, context, original, replacement }: Mutant): string {
  return hash("sha1", JSON.stringify([file, context, original, replacement])).slice(0, 8);
}

/** Equal lines of one file have mutants with the same name. */
function named(mutants: readonly Mutant[], name: string): readonly Mutant[] {
  const found = mutants.filter((mutant) => nameOf(mutant) === name);
  if (found.length === 0) console.log(`the code of ${name} no longer exists`);
  return found;
}

function draw(mutants: readonly Mutant[], { sample, seed }: Flags): readonly Mutant[] {
  const ranked = mutants.map((mutant) => ({ mutant, rank: hash("sha1", `${seed} ${nameOf(mutant)}`) }));
  const drawn: Mutant[] = [];
  for (const { mutant } of ranked.toSorted((left, right) => left.rank.localeCompare(right.rank))) {
    if (drawn.length < Number(sample ?? Infinity) && !mutant.isRefused()) drawn.push(mutant);
  }
  return drawn;
}
