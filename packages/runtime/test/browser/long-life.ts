import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { startMembers, type MemberCluster } from "../cluster/member-processes.ts";
import { addressOf, eventually, showHistory, tutti, type ClusterPage } from "./cluster-page.ts";
import { failingJob, inputsOfStages, emptyJob, sumsJob, tangledJob } from "./jobs.ts";

const jobCount = 300;
const failedCount = 6;
/** Each task has two events. */
const taskCount = process.argv.includes("--sample") ? 80 : 341;

/** Follows a cluster from its start to the history of its event log. */
export async function checkLongLife(page: ClusterPage, storePicture: (name: string) => Promise<void>): Promise<void> {
  const startMs = performance.now();
  const passed = async (name: string, what: string): Promise<void> => {
    await storePicture(name);
    console.log(`${((performance.now() - startMs) / 1000).toFixed(0)} s: ${what}`);
  };
  // On a busy machine, shorter times would expire.
  const master = { driverLeaseMs: 60_000, workerGraceMs: 10_000 };
  const cluster = await startMembers({ slotCount: 2, web: true, sessionTimeoutMs: 10_000, master });
  try {
    const { coord, directory, executor } = cluster;
    const [first = "", second = ""] = await Promise.all(cluster.masters.map(addressOf));
    await page.load(first);
    await checkFailedJob(page, cluster);
    await passed("failed", "a failed job shows its error, stack and graph");

    const long = executor.run(sumsJob("the long one", { directory, gate: "long", slowPartition: 3 }, { directory }));
    long.catch(() => undefined);
    await page.choose("j2");
    await page.shows("#slowest", /^stage 0, partition 3 on w\d+, for [^\n]*$/);
    await checkRedraws(page, () => runManyJobs(cluster));
    assert.ok((await cluster.events()).length > 2 * jobCount * taskCount * 0.97);
    await page.atBothWidths(async () => {
      await page.load(await page.browser.evaluate("location.href"));
      await page.shows("#title", /^j2: the long one$/);
      await page.shows("#slots", /^2 workers, 4 slots$/);
      const jobs = await page.agreesWithCommands(coord);
      assert.deepEqual([jobs.length, jobs[0]], [jobCount + 2, ["j2", "the long one", "running", "11 of 14"]]);
    });
    await checkFilters(page);
    await checkClick(page, cluster);
    await passed("old", `after ${jobCount} jobs of ${taskCount} tasks, the page agrees with the commands`);

    await page.load(second, "standby");
    await page.atBothWidths(() => page.shows("#status", /, is a standby\. The master 127\.0\.0\.1:\d+ leads\./));
    await passed("standby", "a standby names the leader");
    cluster.masters[0]?.process.kill("SIGKILL");
    await page.shows("#mode", /^live$/);
    await page.shows("#master", /term 2$/);
    await page.shows("#slots", /^2 workers, 4 slots$/);
    await page.choose("j2");
    await page.shows("#slowest", /^stage 0, partition 3 on w\d+, for [^\n]*$/);
    writeFileSync(path.join(directory, "gate-long"), "");
    await long;
    await page.shows("#facts", /^succeeded/);
    let jobs: string[][] = [];
    await page.atBothWidths(async () => void (jobs = await page.agreesWithCommands(coord)));
    assert.deepEqual(jobs.at(-2), ["j2", "the long one", "succeeded", "14 of 14"]);
    await passed("failover", "after a failover, the page agrees with the commands");

    await checkDeadMaster(page, cluster);
    await passed("dead", "the page says that its master does not respond");
    await checkHistory(page, path.join(directory, "events.jsonl"), jobs, () =>
      passed("history", "the history has all jobs"),
    );
  } finally {
    await cluster.close();
  }
}

async function checkFailedJob(page: ClusterPage, { executor, coord }: MemberCluster): Promise<void> {
  await assert.rejects(executor.run(tangledJob), { code: "task-failed" });
  await page.choose("j1");
  await page.atBothWidths(async () => {
    await page.shows("#facts", /^failed, started \d{4}-\d\d-\d\d \d\d:\d\d:\d\d (UTC|[+-]\d\d:\d\d)/);
    await page.shows("#error", /stage 8 .*the price <b>-3<\/b> is negative/);
    await page.shows("#stack", /^RangeError: the price.*\n +at checkPrice \(.*jobs\.ts:\d+/);
    await page.shows(
      "#stages",
      /^0\t200\t[1-9][\d.]* K?i?B\t0 B\t[1-9][\d.]* K?i?B\t0 B(\t[\d.]+ m?s){4}\t[0-3] on w\d+$/m,
    );
    assert.ok((await tutti(coord, "job", "j1")).includes(await page.textOf("#error")));
    await page.checkGraph(inputsOfStages.flat().length);
    await page.agreesWithCommands(coord);
  });
}

async function runManyJobs({ executor }: MemberCluster): Promise<void> {
  let nextNumber = 0;
  const runRest = async (): Promise<void> => {
    for (let number = nextNumber++; number < jobCount; number = nextNumber++) {
      if (number % (jobCount / failedCount) === 0) await assert.rejects(executor.run(failingJob(`Prices ${number}`)));
      else await executor.run(emptyJob(`batch ${number}`, taskCount));
    }
  };
  await Promise.all([runRest(), runRest()]);
}

/** Checks that the focus, the selection and the place in the window stay while `work` changes the page. */
async function checkRedraws(page: ClusterPage, work: () => Promise<void>): Promise<void> {
  const stateOfUser = `[
    document.activeElement.textContent,
    String(getSelection()),
    Math.round(document.getElementById("title").getBoundingClientRect().top),
  ]`;
  await page.browser.look({ theme: "light", width: 1280, height: 400 });
  await page.browser.evaluate(`
    document.querySelector('tr[data-job="j2"] a').focus();
    getSelection().selectAllChildren(document.getElementById("title"));
    document.getElementById("facts").scrollIntoView();
    new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))`);
  const [focused, selected, top] = await page.browser.evaluate<[string, string, number]>(stateOfUser);
  assert.deepEqual([focused, selected], ["j2", "j2: the long one"]);
  await work();
  await page.shows("#range", new RegExp(` of ${jobCount + 2}$`));
  const after = await page.browser.evaluate<[string, string, number]>(stateOfUser);
  assert.deepEqual(after.slice(0, 2), [focused, selected]);
  // Each correction of the scroll position is rounded.
  assert.ok(Math.abs(after[2] - top) < 40, `the title has moved from ${top} to ${after[2]}`);
}

async function checkFilters(page: ClusterPage): Promise<void> {
  const choose = (state: string): Promise<void> =>
    page.browser.evaluate(`{
      const menu = document.getElementById("state");
      menu.value = "${state}";
      menu.dispatchEvent(new Event("change"));
    }`);
  await choose("failed");
  await page.shows("#range", new RegExp(`^1 to ${failedCount + 1} of ${failedCount + 1}$`));
  await page.browser.evaluate(`document.getElementById("name").focus()`);
  await page.browser.type("prices ");
  await page.shows("#range", new RegExp(` of ${failedCount}$`));
  await page.browser.type("25");
  await page.shows("#range", /^1 to 1 of 1$/);
  await page.load(await page.browser.evaluate("location.href"));
  assert.deepEqual(
    (await page.rowsOf("jobs")).map((cells) => cells.slice(1, 3)),
    [["Prices 250", "failed"]],
  );
}

/** A job starts while the button of the mouse is down. The click must reach the row that was pressed. */
async function checkClick(page: ClusterPage, { executor }: MemberCluster): Promise<void> {
  await page.load(await page.browser.evaluate("location.origin"));
  const { job, ...point } = await page.browser.evaluate<{ job: string; x: number; y: number }>(`(() => {
    const row = document.querySelectorAll("#jobs tbody tr")[2];
    const { x, y } = row.cells[2].getBoundingClientRect();
    return { job: row.dataset.job, x: x + 10, y: y + 10 };
  })()`);
  await page.browser.mouse("press", point);
  await executor.run(emptyJob("during a click", 1));
  await page.browser.evaluate("performance.clearResourceTimings()");
  await eventually(async () =>
    assert.ok(await page.browser.evaluate(`performance.getEntriesByType("resource").length > 1`)),
  );
  await page.browser.mouse("release", point);
  await page.shows("#title", new RegExp(`^${job}: `));
}

async function checkDeadMaster(page: ClusterPage, { masters }: MemberCluster): Promise<void> {
  const colorOfWorker = (): Promise<string> =>
    page.browser.evaluate(`getComputedStyle(document.querySelector("#workers .good")).color`);
  const healthy = await colorOfWorker();
  // A paused process accepts connections, as a hung one does.
  masters[1]?.process.kill("SIGSTOP");
  await page.shows("#mode", /^no answer$/);
  masters[1]?.process.kill("SIGKILL");
  await page.atBothWidths(() => page.shows("#status", /^The master has not responded since \d{4}-/));
  assert.notEqual(await colorOfWorker(), healthy);
}

async function checkHistory(
  page: ClusterPage,
  file: string,
  jobs: readonly string[][],
  onPassed: () => Promise<void>,
): Promise<void> {
  await showHistory(file, async (line) => {
    assert.match(line, new RegExp(`^shows ${jobs.length} jobs`));
    await page.load(`${line.replace(/.* at /, "")}`, "history");
    await page.atBothWidths(async () => assert.deepEqual(await page.allJobs(), jobs));
    // The summary has dropped the attempts of this job, so they come from the file.
    await page.load(`${line.replace(/.* at /, "")}/#job=j9`, "history");
    assert.equal(await page.browser.evaluate(`document.querySelectorAll("#timeline rect.done").length`), taskCount);
    await onPassed();
  });
}
