/** @returns {ClusterState} */
export function emptyState() {
  return {
    master: undefined,
    term: 0,
    lastMs: 0,
    workers: new Map(),
    jobs: new Map(),
    streams: new Map(),
    notices: [],
  };
}

/** @type {(state: ClusterState, worker: string) => WorkerView} */
function workerIn(state, worker) {
  const known = state.workers.get(worker);
  if (known !== undefined) return known;
  /** @type {WorkerView} */
  const added = {
    worker,
    state: "lost",
    host: "",
    address: "",
    isPaused: false,
    slotCount: 0,
    doneCount: 0,
    failedCount: 0,
    running: new Set(),
  };
  state.workers.set(worker, added);
  return added;
}

/** @type {(state: ClusterState, event: ClusterEvent) => JobView} */
function jobIn(state, { job, name, at }) {
  const known = state.jobs.get(job);
  if (known !== undefined) return known;
  /** @type {JobView} */
  const added = {
    job,
    name: name ?? "",
    state: "running",
    error: undefined,
    isDetached: false,
    outline: [],
    stages: new Map(),
    attempts: new Map(),
    lostWorkers: new Map(),
    startMs: Date.parse(at),
    endMs: undefined,
  };
  state.jobs.set(job, added);
  return added;
}

/**
 * Changes the state as an event says. The state depends on the events alone, so a log of a cluster that has ended shows the
 * same as the running cluster did.
 *
 * @type {(state: ClusterState, event: ClusterEvent) => void}
 */
export function applyEvent(state, event) {
  const atMs = Date.parse(event.at);
  state.lastMs = Math.max(state.lastMs, atMs);
  const notice = noticeOf(event);
  if (notice !== undefined) state.notices.push({ atMs, text: notice[0], tone: notice[1] });
  if (event.event === "elected") {
    state.master = event.master;
    state.term = event.term;
    for (const worker of state.workers.values()) {
      worker.state = "expected";
      worker.running.clear();
    }
    // Processes of streams report to the next master themselves.
    for (const [stream, report] of state.streams) {
      if (report.state === "running") state.streams.set(stream, { ...report, state: "lost" });
    }
  } else if (event.event.startsWith("worker")) {
    applyWorkerEvent(state, event, atMs);
  } else if (event.event === "streamReported") {
    state.streams.set(event.stream, event);
  } else if (event.event.startsWith("task")) {
    applyTaskEvent(state, event, atMs);
  } else {
    applyJobEvent(state, event, atMs);
  }
}

/** @type {(state: ClusterState, event: ClusterEvent, atMs: number) => void} */
function applyWorkerEvent(state, event, atMs) {
  const worker = workerIn(state, event.worker);
  const concernsAllStages = event.stage === undefined;
  switch (event.event) {
    case "workerJoined":
      worker.slotCount = event.slotCount;
      worker.host = event.host ?? "";
      worker.address = event.address ?? "";
      worker.state = "up";
      break;
    case "workerLost":
      worker.state = "lost";
      worker.running.clear();
      for (const job of state.jobs.values()) if (job.state === "running") job.lostWorkers.set(event.worker, atMs);
      break;
    case "workerPaused":
      worker.isPaused = event.isPaused;
      break;
    case "workerExcluded":
      if (concernsAllStages) worker.state = "excluded";
      break;
    case "workerReleased":
      if (concernsAllStages && worker.state === "excluded") worker.state = "up";
      break;
    default:
      break;
  }
}

/** @type {(state: ClusterState, event: ClusterEvent, atMs: number) => void} */
function applyTaskEvent(state, event, atMs) {
  const { stage, partition, attempt, worker } = event;
  const job = jobIn(state, event);
  const task = `${event.job}.${stage}.${partition}`;
  if (event.event === "taskStarted") {
    const key = `${stage}.${partition}.${attempt}.${worker}`;
    const isSpeculative = event.overtakes === true;
    // A new master reports attempts that run already as started again.
    if (event.isAdopted !== true || !job.attempts.has(key)) {
      const started = { stage, partition, worker, startMs: atMs, isSpeculative, endMs: undefined };
      job.attempts.set(key, { ...started, outcome: "running" });
    }
    workerIn(state, worker).running.add(task);
    return;
  }
  const outcome = event.event === "taskFinished" ? "done" : event.event === "taskFailed" ? "failed" : "stopped";
  if (outcome === "done") countTask(job, event, atMs);
  for (const [key, view] of job.attempts) {
    if (!key.startsWith(`${stage}.${partition}.${attempt}.`)) continue;
    if (outcome === "done" ? view.worker !== worker || view.outcome === "done" : view.outcome !== "running") continue;
    view.endMs = atMs;
    view.outcome = outcome;
    const ran = workerIn(state, view.worker);
    ran.running.delete(task);
    if (outcome === "failed") ran.failedCount += 1;
  }
  if (outcome === "done") {
    workerIn(state, worker).doneCount += 1;
    workerIn(state, worker).running.delete(task);
  }
}

/** @type {(job: JobView, event: ClusterEvent, atMs: number) => void} */
function countTask(job, event, atMs) {
  const { stage, partition, attempt, worker } = event;
  const view = job.stages.get(stage);
  if (view === undefined) return;
  const started = job.attempts.get(`${stage}.${partition}.${attempt}.${worker}`);
  // A new master reports the finished tasks of the earlier one again.
  if (started?.outcome === "done" && view.done.has(partition)) return;
  view.done.add(partition);
  const ms = event.ranMs ?? atMs - (started?.startMs ?? atMs);
  view.tookMs.push(ms);
  if (ms > (view.slowest?.ms ?? -1)) view.slowest = { partition, ms };
  const names = /** @type {(keyof StageView["totals"])[]} */ (Object.keys(view.totals));
  for (const name of names) view.totals[name] += event[name] ?? 0;
}

/** @type {(state: ClusterState, event: ClusterEvent, atMs: number) => void} */
function applyJobEvent(state, event, atMs) {
  if (event.job === undefined) return;
  const job = jobIn(state, event);
  switch (event.event) {
    case "jobStarted":
      job.name = event.label ?? event.name;
      job.isDetached = event.isDetached === true;
      job.outline = event.stages ?? [];
      break;
    case "stageStarted":
      job.stages.set(event.stage, {
        done: new Set(),
        totals: { rowCount: 0, inputBytes: 0, shuffleReadBytes: 0, outputBytes: 0, spilledBytes: 0 },
        tookMs: [],
        ...job.stages.get(event.stage),
        taskCount: event.taskCount,
      });
      break;
    case "jobFinished":
      job.state = event.outcome;
      job.error = event.error;
      job.endMs = atMs;
      for (const view of job.attempts.values()) {
        if (view.outcome !== "running" || job.lostWorkers.has(view.worker)) continue;
        view.outcome = "stopped";
        view.endMs = atMs;
      }
      for (const { running } of state.workers.values()) {
        for (const task of running) if (task.startsWith(`${event.job}.`)) running.delete(task);
      }
      break;
    default:
      break;
  }
}

/**
 * The line that the page shows for an event. undefined: none.
 *
 * @type {(event: ClusterEvent) => readonly [text: string, tone: Tone] | undefined}
 */
function noticeOf(event) {
  const worker = `worker ${event.worker}`;
  const ofStage = event.stage === undefined ? "" : ` of stage ${event.stage}`;
  const task = `task ${event.job}.${event.stage}.${event.partition}`;
  switch (event.event) {
    case "elected":
      if (event.term === 1) return [`master ${event.master} is elected`, ""];
      return [`master ${event.master} takes over in term ${event.term}`, "bad"];
    case "deposed":
      return [`master ${event.master} lost its leadership`, "bad"];
    case "workerJoined":
      return [`${worker} registered with ${event.slotCount} slots`, "good"];
    case "workerLost":
      return [`${worker} is lost: ${event.reason}`, "bad"];
    case "workerPaused":
      if (!event.isPaused) return [`${worker} has free memory and takes tasks again`, "good"];
      return [`${worker} takes no tasks, because it uses ${bytesText(event.residentBytes)}`, "bad"];
    case "workerExcluded": {
      const forSeconds = Math.round(event.forMs / 1000);
      return [`${worker} is excluded from tasks${ofStage} for ${forSeconds} s: ${event.reason}`, "bad"];
    }
    case "workerSpared":
      return [`${worker} is excluded but used, because there is no other: ${event.reason}`, "bad"];
    case "workerReleased":
      return [`${worker} may run tasks${ofStage} again`, "good"];
    case "jobStarted":
      return [`job ${event.job} started: ${event.label ?? event.name}`, ""];
    case "jobFinished":
      return [`job ${event.job} ${event.outcome}`, event.outcome === "succeeded" ? "good" : "bad"];
    case "taskStarted":
      if (event.overtakes !== true || event.isAdopted === true) return undefined;
      return [`${task} is slow: a speculative attempt started on ${event.worker}`, ""];
    case "taskFailed":
      return [`${task} failed: ${event.message}`, "bad"];
    default:
      return undefined;
  }
}

const byteUnits = ["B", "KiB", "MiB", "GiB", "TiB"];

/** @type {(bytes: number | undefined) => string} */
export function bytesText(bytes) {
  if (bytes === undefined) return "";
  const power = Math.min(byteUnits.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const value = bytes / 1024 ** power;
  return `${value.toFixed(power > 0 && value < 10 ? 1 : 0)} ${byteUnits[power]}`;
}
