// Makes small mistakes (mutants) in any folders, one at a time, and checks whether the quick tests notice them:
//
//   npm run sim -- quick-mutants packages/coord/src/recipes [FOLDER…]
//
//   --sample 60 --seed 1   how many mutants are drawn, and which
//   --only NAME,NAME       repeats these mutants of an earlier run
//   --tests TEXT,TEXT      uses the test files whose paths contain a text. Default: those of the folders' packages
//   --seconds 20           the time of the tests that each mutant gets
//   --jobs 2               how many mutants run at once
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { parseArgs } from "node:util";
import { describeMutant, makeMutants, shortened, withProbes, type Mutant } from "./make-mutants.ts";
import { nearestTests, testsByMutant } from "./related-tests.ts";
import { runTests } from "./run-tests.ts";

const root = new URL("../../", import.meta.url);
const { values, positionals: folders } = parseArgs({
  allowPositionals: true,
  options: {
    sample: { type: "string", default: "60" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    tests: { type: "string" },
    seconds: { type: "string", default: "20" },
    jobs: { type: "string", default: "2" },
  },
});
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(1));

const made = await makeMutants(
  root,
  folders.map((folder) => `${folder}/**/*.ts`),
);
const mutants = values.only === undefined ? draw(Number(values.sample)) : values.only.split(",").flatMap(named);
assert.ok(mutants.length > 0, "found no mutants; name a folder of sources, such as packages/coord/src/recipes");

console.log(`finding the tests that reach ${mutants.length} of ${made.mutants.length} mutants`);
const filters = values.tests?.split(",") ?? folders.map((folder) => folder.replace(/\/src\b.*/, "/test/"));
const probed = Object.entries(withProbes(made.textsWith(new Set(mutants.map(({ id }) => id)))));
const texts = Object.fromEntries(probed.filter(([url]) => mutants.some((mutant) => urlOf(mutant) === url)));
const baseline = await runTests({ filters }, { texts, hangMs: 600_000 });
assert.ok(baseline.failure === undefined, `a test fails without any mutant: ${baseline.failure}`);
assert.ok(baseline.passed.length > 0, `no quick test matches ${filters.join(", ")}`);
const reaching = testsByMutant(baseline);

let caughtCount = 0;
const queue = mutants.values();
const jobs = Array.from({ length: Number(values.jobs) }, async () => {
  for (const mutant of queue) await judge(mutant);
});
await Promise.all(jobs);
console.log(`the quick tests caught ${caughtCount} of ${mutants.length} mutants`);

/** The name does not depend on the line number, so it stays valid while the code around it changes. */
function nameOf({ file, context, original, replacement }: Mutant): string {
  return hash("sha1", JSON.stringify([file, context, original, replacement])).slice(0, 8);
}

function urlOf({ file }: Mutant): string {
  return new URL(file, root).href;
}

/** Equal lines of one file have mutants with the same name. */
function named(name: string): readonly Mutant[] {
  const found = made.mutants.filter((mutant) => nameOf(mutant) === name);
  if (found.length === 0) console.log(`the code of ${name} no longer exists`);
  return found;
}

function draw(count: number): readonly Mutant[] {
  const ranked = made.mutants.map((mutant) => ({ mutant, rank: hash("sha1", `${values.seed} ${nameOf(mutant)}`) }));
  const drawn: Mutant[] = [];
  for (const { mutant } of ranked.toSorted((left, right) => left.rank.localeCompare(right.rank))) {
    if (drawn.length < count && !mutant.isRefused()) drawn.push(mutant);
  }
  return drawn;
}

async function judge(mutant: Mutant): Promise<void> {
  const title = `${nameOf(mutant)} ${describeMutant(mutant)}`;
  const related = new Set(mutant.isAtTopLevel() ? baseline.passed : reaching.get(mutant.id));
  if (related.size === 0) return console.log(`SURVIVED ${title} (no test reaches it)`);
  const tests = nearestTests(related, { source: mutant.file, msMax: Number(values.seconds) * 1000 });
  const hangMs = 30_000 + 4 * Math.max(...tests.map(({ ms }) => ms));
  const { failure, passed } = await runTests({ tests }, { texts: { [urlOf(mutant)]: mutant.text() }, hangMs });
  if (failure === undefined) return console.log(`SURVIVED ${title} (${passed.length} of ${related.size} tests)`);
  caughtCount += 1;
  console.log(`caught ${title} (${shortened(failure)})`);
}
