import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { showHistory, type ClusterPage } from "./cluster-page.ts";

const program = path.join(import.meta.dirname, "../../../dataset/test/duckdb/profile/report.ts");

/** Finds the faults of a program on threads from its page alone, and after its end from its event log. */
export async function checkProgram(page: ClusterPage, storePicture: (name: string) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(path.join(tmpdir(), "tutti-report-"));
  const child = spawn(process.execPath, ["--conditions=@tutti/source", program], {
    cwd,
    stdio: ["pipe", "pipe", "ignore"],
  });
  const ended = once(child, "exit");
  const choose = async (name: string): Promise<void> => {
    await page.load(`${await page.browser.evaluate<string>("location.origin")}/#name=${encodeURIComponent(name)}`);
    await page.shows("#range", /^1 to 1 of 1$/);
    await page.click("#jobs tbody tr");
  };
  try {
    const [address] = (await once(createInterface(child.stdout), "line")) as [string];
    await page.load(address);
    await page.shows("h1", /^Tutti: report\.ts$/);

    await choose("collect at");
    await page.atBothWidths(async () => {
      await page.shows("#title", /^q\d+: collect at report\.ts:\d+$/);
      await page.shows("#functions tbody", /^lookUpRegion\t4,000\t[\d.]+ m?s\s+trimmed\t4,000/);
      const lines = await page.rowsOf("plan");
      const slowest = lines.reduce((one, other) => (msOf(other[2]) > msOf(one[2]) ? other : one));
      assert.match(slowest[0] ?? "", /^Compute region = lookUpRegion\(.*city/);
      assert.match(lines.at(-1)?.[0] ?? "", /^Scan csv \[.*orders\.csv\] \(/);
      assert.doesNotMatch(String(lines), /\b[cv]\d+\b|tutti_/);
    });
    await storePicture("slow-query");

    await choose("orders by customer");
    await page.atBothWidths(async () => {
      await page.shows("#slowest", /^stage 1, partition \d on thread \d, for [^\n]*$/);
      await page.shows("#tasks tbody", /^1\t\d\t[^\n]*KiB[^\n]*running/);
    });
    const [[, slowest] = []] = await page
      .rowsOf("tasks")
      .then((rows) => rows.filter((cells) => cells.includes("running")));
    await storePicture("running-job");
    child.stdin.write("finish the job\n");
    await page.shows("#facts", /^succeeded/);
    const tasks = (await page.rowsOf("tasks")).filter(([stage]) => stage === "1");
    const skewed = tasks.find(([, partition]) => partition === slowest) ?? [];
    const others = tasks.filter((cells) => cells !== skewed);
    const rowsRead = (cells: readonly string[]): number => Number(cells[5]?.replaceAll(",", ""));
    assert.ok(others.length === 3 && others.every((cells) => rowsRead(skewed) > 10 * rowsRead(cells)), String(skewed));
    await storePicture("skewed-job");

    await choose("map(checkPrice)");
    await page.atBothWidths(async () => {
      await page.shows("#error", /the price <b>-3<\/b> is negative; in item 2, -3/);
      await page.shows("#stack", /at checkPrice .*report\.ts:\d+/);
    });

    await page.load(address);
    await page.atBothWidths(() =>
      page.shows("#streams tbody", /^clicks\s+writeTo at report\.ts:\d+\s+running\s+waits for its sink, /),
    );
    await storePicture("program");
    child.stdin.end("let the sink fail\n");
    assert.deepEqual(await ended, [1, null]);
    await page.shows("#status", /^The program has not responded/);
    await showHistory(path.join(cwd, "events.jsonl"), async (line) => {
      await page.load(line.replace(/.* at /, ""), "history");
      await page.atBothWidths(() => page.shows("#streams tbody", /the database is full.*\sfailed\s/s));
      await storePicture("ended-program");
    });
  } finally {
    child.kill("SIGKILL");
    await ended;
    await rm(cwd, { recursive: true, force: true });
  }
}

function msOf(text: string = ""): number {
  return (Number.parseFloat(text) || 0) * (text.endsWith(" ms") ? 1 : 1000);
}
