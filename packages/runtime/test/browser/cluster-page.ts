import { strict as assert } from "node:assert";
import { setTimeout as delay } from "node:timers/promises";
import type { BrowserPage } from "@tutti/testkit";
import { runCommand } from "../../src/cluster/cli/run-command.ts";
import type { Member } from "../cluster/member-processes.ts";

const waitMsMax = 60_000;

/** Samples each edge, and returns the edges that enter a box and the drawings that are wider than their place. */
const flawsOfGraph = `(() => {
  const boxes = [...document.querySelectorAll("#graph g")].map((box) => box.querySelector("rect").getBBox());
  const isInside = ({ x, y }) => boxes.some((box) => x > box.x + 1 && x < box.x + box.width - 1 && y > box.y + 1 && y < box.y + box.height - 1);
  const crosses = (edge) => Array.from({ length: edge.getTotalLength() }, (_, at) => edge.getPointAtLength(at)).some(isInside);
  const edges = [...document.querySelectorAll("#graph [data-edge]")];
  const overlaps = (box) => { const [name, counts] = [...box.querySelectorAll("text")].map((text) => text.getBBox()); return name.x + name.width > counts.x; };
  const places = [document.documentElement, ...["graph", "timeline"].map((id) => document.getElementById(id).parentElement)];
  return {
    edgeCount: edges.length,
    crossing: edges.filter(crosses).map((edge) => edge.dataset.edge),
    overlapping: [...document.querySelectorAll("#graph g")].filter(overlaps).map((box) => box.dataset.stage),
    tooWide: places.filter((place) => place.scrollWidth > place.clientWidth).length,
  };
})()`;

/** Repeats a check until it passes. After a minute it throws the last failure. */
export async function eventually(check: () => unknown): Promise<void> {
  const deadline = performance.now() + waitMsMax;
  for (;;) {
    try {
      return void (await check());
    } catch (thrown) {
      if (performance.now() > deadline) throw thrown;
    }
    await delay(50);
  }
}

export async function addressOf(master: Member | undefined): Promise<string> {
  return (await master?.said(/shows the cluster at/))?.replace(/.* at /, "") ?? "";
}

/** Runs a command of `tutti`, and returns its output. */
export async function tutti(coord: string, ...args: string[]): Promise<string> {
  let written = "";
  const { signal } = new AbortController();
  const io = { write: (text: string) => (written += text), say: console.log, environment: process.env, signal };
  assert.equal(await runCommand([...args, "--coord", coord], io), 0);
  return written;
}

/** Runs `tutti history` while `use` runs, which gets the line with its address. */
export async function showHistory(file: string, use: (line: string) => Promise<void>): Promise<void> {
  const stop = new AbortController();
  const said = Promise.withResolvers<string>();
  const ended = runCommand(["history", file], {
    write: said.resolve,
    say: said.resolve,
    environment: {},
    signal: stop.signal,
  });
  try {
    await use(await said.promise);
  } finally {
    stop.abort();
    await ended;
  }
}

/** Returns the cells of a command's table, without its head. */
function cellsOf(table: string): string[][] {
  const [, ...lines] = table.trim().split("\n");
  return lines.map((line) => line.split(/ {2,}/));
}

/** The page of a master or a program in a browser. */
export class ClusterPage {
  readonly browser: BrowserPage;

  constructor(browser: BrowserPage) {
    this.browser = browser;
  }

  /** Loads the page, also if it has this address already. */
  async load(address: string, mode: string = "live"): Promise<void> {
    await this.browser.open("about:blank");
    await this.browser.open(address);
    await this.shows("#mode", new RegExp(`^${mode}$`));
  }

  /** "": there is no such element. */
  textOf(selector: string): Promise<string> {
    return this.browser.evaluate(`document.querySelector(${JSON.stringify(selector)})?.innerText ?? ""`);
  }

  shows(selector: string, pattern: RegExp): Promise<void> {
    return eventually(async () => assert.match(await this.textOf(selector), pattern));
  }

  /** Returns the first line of each cell. */
  rowsOf(table: string): Promise<string[][]> {
    return this.browser.evaluate(`[...document.querySelectorAll("#${table} tbody tr")].map(
      (row) => [...row.cells].map((cell) => cell.innerText.split("\\n")[0].trim()))`);
  }

  click(selector: string): Promise<void> {
    return eventually(() => this.browser.evaluate(`document.querySelector(${JSON.stringify(selector)}).click()`));
  }

  async choose(job: string): Promise<void> {
    await this.click(`tr[data-job="${job}"]`);
    await this.shows("#title", new RegExp(`^${job}: `));
  }

  /** Runs a check on a desktop and on a phone. The page must fit both. */
  async atBothWidths(check: () => Promise<void>): Promise<void> {
    for (const width of [390, 1280]) {
      await this.browser.look({ theme: "light", width, height: 800 });
      await check();
      await eventually(async () =>
        assert.ok((await this.browser.evaluate<number>("document.documentElement.scrollWidth")) <= width, "too wide"),
      );
    }
  }

  /** Returns the id, name, state and tasks of all jobs, by following the link to older ones. It ends on the first page. */
  async allJobs(): Promise<string[][]> {
    const jobs: string[][] = [];
    for (;;) {
      await this.shows("#range", new RegExp(`^${jobs.length + 1} to `));
      jobs.push(...(await this.rowsOf("jobs")).map((cells) => cells.slice(0, 4)));
      if (await this.browser.evaluate(`document.querySelector("#older[href]") === null`)) break;
      await this.click("#older");
    }
    await this.click("#newest");
    return jobs;
  }

  /** Waits until the page has the same jobs and workers as `tutti jobs` and `tutti workers`. Returns the jobs. */
  async agreesWithCommands(coord: string): Promise<string[][]> {
    let jobs: string[][] = [];
    await eventually(async () => {
      const workers = (await this.rowsOf("workers")).filter(([, state]) => state !== "lost");
      assert.deepEqual(
        workers.map(([worker, state, busy]) => [worker, busy, state]),
        cellsOf(await tutti(coord, "workers")).map(([worker, , busy, state]) => [worker, busy, state]),
      );
      const listed = cellsOf(await tutti(coord, "jobs")).map(([job, name, state, , tasks = ""]) => [
        job,
        name,
        state,
        tasks,
      ]);
      await this.shows("#range", new RegExp(` of ${listed.length}$`));
      jobs = await this.allJobs();
      assert.deepEqual(new Set(jobs.map(String)), new Set(listed.map(String)));
    });
    return jobs;
  }

  /** Checks that the graph of the chosen job is readable. */
  async checkGraph(edgeCount: number): Promise<void> {
    const flawless = { edgeCount, crossing: [], overlapping: [], tooWide: 0 };
    await eventually(async () => assert.deepEqual(await this.browser.evaluate(flawsOfGraph), flawless));
  }
}
