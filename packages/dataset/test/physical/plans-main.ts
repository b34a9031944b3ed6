// Runs random plans in all ways until each rule has been applied a hundred times in each: `npm run test:stress -- plans
// [--runs N] [--seed S] [--fired N]`. `--fired` replaces the hundred.
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { checkPlans } from "../rules/check-plans.ts";
import { planPlaces } from "./plan-places.ts";

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "600" },
    seed: { type: "string" },
    fired: { type: "string", default: "100" },
  },
});
const firedMin = Number(values.fired);
const tally = createTally();
for (const [name, open] of Object.entries(planPlaces)) {
  const { place, close } = await open();
  try {
    const seed = values.seed === undefined ? undefined : Number(values.seed);
    const fired = [...(await checkPlans(place, { numRuns: Number(values.runs), seed }))];
    process.stdout.write(
      `${name}: ${values.runs} plans, ${fired.map(([rule, times]) => `${rule} ${times}`).join(", ")}\n`,
    );
    const rare = fired.filter(([, times]) => times < firedMin).map(([rule]) => rule);
    const problem = `${rare.join(", ")} fired fewer than ${firedMin} times: raise --runs`;
    tally.record(name, rare.length === 0 ? undefined : problem);
  } finally {
    await close();
  }
}
process.exitCode = tally.finish();
