// Tests the web page in Chromium: npm run test:stress -- browser [--only threads,life,faults] [--pictures FOLDER]
//   threads  a program with a slow UDF, a skewed task, a failed item and a stream that ends its process
//   life     a failed job, 300 jobs and 200,000 events during a running job, a failover, a dead master, and the history
//   faults   a killed worker, a worker without a disk, and a speculative attempt
// --sample gives the jobs of `life` a quarter of their tasks.
// --pictures stores the guide's pictures, and with --all-pictures one of each state at both widths.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { chooseNames, createTally, openBrowser } from "@tutti/testkit";
import { ClusterPage } from "./cluster-page.ts";
import { checkLongLife } from "./long-life.ts";
import { checkProgram } from "./program-on-threads.ts";
import { checkWorkerFaults } from "./worker-faults.ts";

const { values } = parseArgs({
  options: {
    sample: { type: "boolean" },
    only: { type: "string" },
    pictures: { type: "string" },
    "all-pictures": { type: "boolean" },
  },
});
const parts = { threads: checkProgram, life: checkLongLife, faults: checkWorkerFaults };
const names = chooseNames(Object.keys(parts), values.only);
const tally = createTally();
const browser = await openBrowser();

async function storePicture(name: string): Promise<void> {
  const { pictures, "all-pictures": isAll = false } = values;
  if (pictures === undefined || (!isAll && !["cluster", "slow-query", "skewed-job"].includes(name))) return;
  const looks = { light: ["light", 1280], dark: ["dark", 1280], phone: ["light", 390] } as const;
  for (const [kind, [theme, width]] of Object.entries(looks).slice(0, isAll ? undefined : 1)) {
    await browser.look({ theme, width, height: 600 });
    await browser.evaluate(`window.dispatchEvent(new Event("resize"))`);
    const height = await browser.evaluate<number>("document.documentElement.scrollHeight");
    writeFileSync(path.join(pictures, `${name}-${kind}.png`), await browser.screenshot({ theme, width, height }));
  }
  await browser.look({ theme: "light", width: 1280, height: 800 });
}

try {
  for (const [name, check] of Object.entries(parts))
    if (names.includes(name)) await tally.check(name, () => check(new ClusterPage(browser), storePicture));
} finally {
  await browser.close();
}
process.exitCode = tally.finish();
