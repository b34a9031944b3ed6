import { applyEvent, bytesText, emptyState } from "./cluster-state.js";
import { drawGraph } from "./draw-graph.js";
import { byId, drawTimeline, fill, seconds, taskCountOf } from "./draw-job.js";

/** Data that only a running master has: the memory of its workers, and if they drain. @typedef {{ readonly workers?: readonly { readonly worker: string, readonly residentBytes?: number, readonly isDraining?: boolean }[] }} Report */

const noticesMax = 200;
const jobsMax = 100;

let state = emptyState();
/** The id of the selected job. @type {string | undefined} */
let selected;
/** @type {Report | undefined} */
let report;
/** True while a master answers. Otherwise the page shows the end of a log. */
let isLive = false;
let isDrawPlanned = false;

/** @type {Readonly<Record<string, Tone>>} */
const tones = {
  up: "good",
  succeeded: "good",
  running: "busy",
  finished: "good",
  lost: "bad",
  failed: "bad",
  excluded: "bad",
};

/**
 * Creates an HTML element. Children that are text stay text.
 *
 * @type {(name: string, attributes: Record<string, string | number | undefined>, ...children: (Node | string)[]) => HTMLElement}
 */
function html(name, attributes, ...children) {
  return fill(document.createElement(name), attributes, children);
}

/** Returns the body of a table. @type {(table: string) => Element} */
const rowsOf = (table) => byId(table).querySelector("tbody") ?? byId(table);

/** @type {(value: string | number) => HTMLElement} */
const numberCell = (value) => html("td", { class: "number" }, String(value));

/** @type {(worker: WorkerView) => boolean} */
const isUp = (worker) => worker.state === "up" || worker.state === "excluded";

const nowMs = () => (isLive ? Math.max(state.lastMs, Date.now()) : state.lastMs);

function draw() {
  const workers = [...state.workers.values()];
  const up = workers.filter(isUp);
  const slotCount = up.reduce((sum, worker) => sum + worker.slotCount, 0);
  byId("master").textContent = state.master === undefined ? "no master" : `master ${state.master}, term ${state.term}`;
  byId("slots").textContent = `${up.length} workers, ${slotCount} slots`;
  byId("link").textContent = isLive ? "live" : state.lastMs === 0 ? "no events" : new Date(state.lastMs).toISOString();
  rowsOf("workers").replaceChildren(...workers.map(drawWorker));
  byId("no-workers").toggleAttribute("hidden", report?.workers?.length !== 0);
  byId("streaming").toggleAttribute("hidden", state.streams.size === 0);
  rowsOf("streams").replaceChildren(...[...state.streams.values()].map(drawStream));
  drawJobs();
  const notices = state.notices.slice(-noticesMax).reverse();
  byId("events").replaceChildren(
    ...notices.map(({ atMs, text, tone }) =>
      html(
        "li",
        { class: tone },
        html("span", { class: "soft" }, new Date(atMs).toISOString().slice(11, 23)),
        ` ${text}`,
      ),
    ),
  );
}

/** @type {(worker: WorkerView) => HTMLElement} */
function drawWorker(worker) {
  const { residentBytes, isDraining } = report?.workers?.find((one) => one.worker === worker.worker) ?? {};
  const shownState = isDraining === true ? "draining" : worker.state;
  return html(
    "tr",
    { "data-worker": worker.worker },
    html("td", {}, worker.worker),
    html("td", { class: tones[shownState] ?? "soft" }, shownState),
    numberCell(worker.slotCount),
    numberCell(worker.running.size),
    numberCell(worker.doneCount),
    numberCell(worker.failedCount),
    numberCell(isUp(worker) ? bytesText(residentBytes) : ""),
    html("td", {}, worker.host, " ", html("span", { class: "soft" }, worker.address)),
  );
}

/** @type {(report: ClusterEvent) => HTMLElement} */
function drawStream(report) {
  const { stream, watermarkMs } = report;
  return html(
    "tr",
    { "data-stream": stream },
    html("td", {}, stream),
    html("td", { class: tones[report.state] ?? "soft" }, report.state),
    numberCell(report.batchCount),
    numberCell(report.rowCount),
    numberCell(Math.round(report.rowsPerSecond)),
    numberCell(report.lateRowCount),
    numberCell(report.storedRowCount),
    numberCell(seconds(report.batchMs)),
    html("td", {}, watermarkMs === undefined ? "" : new Date(watermarkMs).toISOString()),
  );
}

function drawJobs() {
  const jobs = [...state.jobs.values()].reverse();
  selected ??= jobs[0]?.job;
  const focused = document.activeElement instanceof HTMLElement ? document.activeElement.dataset["job"] : undefined;
  const rows = jobs.slice(0, jobsMax).map(drawJobRow);
  rowsOf("jobs").replaceChildren(...rows);
  if (focused !== undefined) rows.find((row) => row.dataset["job"] === focused)?.focus();
  const job = selected === undefined ? undefined : state.jobs.get(selected);
  byId("job").toggleAttribute("hidden", job === undefined);
  if (job === undefined) return;
  byId("title").textContent = `${job.job}: ${job.name}`;
  byId("waits").textContent = waitOf(job);
  const { message, stack } = job.error ?? {};
  showText("error", message);
  showText("stack", stack);
  rowsOf("stages").replaceChildren(...job.outline.map((outline) => drawStageRow(job, outline)));
  drawGraph(job);
  drawTimeline(job, nowMs());
}

/** Hides an element without text. An unchanged text is not replaced, so that it stays selected. @type {(id: string, text: string | undefined) => void} */
function showText(id, text = "") {
  const element = byId(id);
  element.toggleAttribute("hidden", text === "");
  if (element.textContent !== text) element.textContent = text;
}

/** The quantiles of the table of stages. They are taken by nearest rank. */
const quantiles = [0, 0.25, 0.5, 0.75, 0.95, 1];

/** @type {(ms: number | undefined) => string} */
const durationText = (ms) => (ms === undefined ? "" : ms < 1000 ? `${Math.round(ms)} ms` : `${seconds(ms)} s`);

/** @type {(job: JobView, outline: StageOutline) => HTMLElement} */
function drawStageRow(job, { stage, name }) {
  const { totals, slowest, tookMs = [] } = job.stages.get(stage) ?? {};
  const sorted = tookMs.toSorted((left, right) => left - right);
  const bytes = [totals?.inputBytes, totals?.shuffleReadBytes, totals?.outputBytes, totals?.spilledBytes];
  return html(
    "tr",
    { "data-stage": stage },
    html("td", { title: name }, String(stage)),
    numberCell(totals?.rowCount.toLocaleString("en") ?? ""),
    ...bytes.map((count) => numberCell(bytesText(count))),
    ...quantiles.map((share) => numberCell(durationText(sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]))),
    numberCell(slowest?.partition ?? ""),
  );
}

/** @type {(job: JobView) => HTMLElement} */
function drawJobRow(job) {
  const taskCount = job.outline.reduce((sum, stage) => sum + taskCountOf(job, stage), 0);
  const doneCount = [...job.stages.values()].reduce((sum, stage) => sum + stage.done.size, 0);
  const detached = job.isDetached ? [" ", html("span", { class: "soft" }, "detached")] : [];
  return html(
    "tr",
    { "data-job": job.job, tabindex: 0, "aria-selected": String(job.job === selected) },
    html("td", {}, job.job),
    html("td", { class: "wraps" }, job.name, ...detached),
    html("td", { class: tones[job.state] ?? "soft" }, job.state),
    numberCell(`${doneCount} of ${taskCount}`),
    numberCell(seconds((job.endMs ?? nowMs()) - job.startMs)),
    html("td", {}, html("progress", { max: Math.max(1, taskCount), value: doneCount })),
  );
}

/** Why a running job has no running task. Empty: it has one, or is over. @type {(job: JobView) => string} */
function waitOf(job) {
  if (job.state !== "running") return "";
  const up = [...state.workers.values()].filter(isUp);
  if (up.length === 0) return "waits for workers: none is registered";
  if (up.some(({ running }) => [...running].some((task) => task.startsWith(`${job.job}.`)))) return "";
  if (up.every((worker) => worker.isPaused)) return "waits for memory: no worker has enough";
  if (up.every((worker) => worker.running.size >= worker.slotCount)) return "waits for slots: other jobs use them all";
  return "waits for its next stage";
}

/** Draws soon, once for all events that come together. */
function planDraw() {
  if (isDrawPlanned) return;
  isDrawPlanned = true;
  setTimeout(() => {
    isDrawPlanned = false;
    draw();
  }, 100);
}

async function askReport() {
  try {
    const answer = /** @type {Report | null} */ (await (await fetch("report")).json());
    report = answer ?? undefined;
  } catch {
    report = undefined;
  }
  isLive = report !== undefined;
  planDraw();
}

/** @type {(event: Event) => void} */
function selectJob(event) {
  const row = event.target instanceof Element ? event.target.closest("tr[data-job]") : null;
  if (!(row instanceof HTMLElement)) return;
  selected = row.dataset["job"];
  draw();
}

byId("jobs").addEventListener("click", selectJob);
byId("jobs").addEventListener("keydown", (event) => {
  if (event instanceof KeyboardEvent && event.key === "Enter") selectJob(event);
});

window.addEventListener("resize", draw);

const events = new EventSource("stream");
// The server sends all events again over each new connection.
events.addEventListener("open", () => {
  state = emptyState();
});
events.addEventListener("message", ({ data }) => {
  applyEvent(state, JSON.parse(data));
  planDraw();
});
events.addEventListener("error", () => {
  isLive = false;
  planDraw();
});
events.addEventListener("caughtup", () => void askReport());
setInterval(() => void askReport(), 2000);
setInterval(() => {
  if (isLive) draw();
}, 1000);
