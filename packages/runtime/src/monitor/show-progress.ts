import { checkArguments } from "../call-checks.ts";
import type { JobEvents } from "../core/job-events.ts";
import type { EventSource } from "../executor/executor.ts";
import { listenTo } from "./listen-to.ts";

/** A stream for progress, such as `process.stderr`. */
export interface ProgressStream {
  /** True if the stream is a terminal. */
  readonly isTTY?: boolean;
  /** Width of the terminal in characters. */
  readonly columns?: number;
  /** Writes a string. */
  write(text: string): unknown;
}

/** A terminal is repainted at most this often. */
const repaintAfterMs = 100;
/** Elsewhere, an upload gets a line at most this often. */
const lineAfterMs = 5000;
const barCells = 24;

interface StageProgress {
  readonly name: string;
  readonly taskCount: number;
  doneCount: number;
}

/**
 * Shows the progress of an executor's jobs: on a terminal one line that is repainted, elsewhere a line for each
 * finished stage. Returns a function that stops it.
 *
 * ```ts
 * import { createContext } from "@tutti/dataset";
 * import { createInProcessExecutor, showProgress } from "@tutti/runtime";
 *
 * const executor = createInProcessExecutor();
 * const stop = showProgress(executor.events, { write: (text) => console.log(text.replace(/[\d.]+ s\n/, "… s")) });
 * const tutti = createContext({ executor });
 * await tutti.parallelize([1, 2, 3], { partitionCount: 2 }).collect(); // => job 1 stage 0: parallelize → collect: 2 tasks, 3 rows, … s
 * stop();
 * await tutti.close();
 * ```
 */
export function showProgress(events: EventSource<JobEvents>, stream: ProgressStream): () => void {
  checkArguments("showProgress", arguments, 2);
  const running = new Map<string, StageProgress>();
  const isTerminal = stream.isTTY === true;
  let paintedAtMs = -Infinity;

  const erase = (): void => {
    if (isTerminal) stream.write("\r\u001b[K");
  };
  const paint = (atMs: number): void => {
    if (!isTerminal || atMs - paintedAtMs < repaintAfterMs) return;
    paintedAtMs = atMs;
    const [stage] = running.values();
    if (stage !== undefined)
      stream.write(`\r\u001b[K${progressLine(stage, running.size).slice(0, (stream.columns ?? 80) - 1)}`);
  };
  const stopListening = listenTo(events, {
    stageStarted({ jobId, stage, name, taskCount, atMs }) {
      running.set(`${jobId}.${stage}`, { name, taskCount, doneCount: 0 });
      paint(atMs);
    },
    taskFinished({ jobId, stage, atMs }) {
      const progress = running.get(`${jobId}.${stage}`);
      if (progress !== undefined) progress.doneCount += 1;
      paint(atMs);
    },
    stageFinished({ jobId, stage, name, taskCount, rowCount, startedAtMs, endedAtMs }) {
      running.delete(`${jobId}.${stage}`);
      erase();
      const seconds = ((endedAtMs - startedAtMs) / 1000).toFixed(2);
      stream.write(`job ${jobId} stage ${stage}: ${name}: ${taskCount} tasks, ${rowCount} rows, ${seconds} s\n`);
    },
    uploadProgressed({ name, bytesDone, bytesTotal, atMs }) {
      const size = `${(bytesTotal / 1e6).toFixed(1)} MB`;
      if (bytesDone < bytesTotal && atMs - paintedAtMs < (isTerminal ? repaintAfterMs : lineAfterMs)) return;
      paintedAtMs = atMs;
      erase();
      if (bytesDone === bytesTotal) stream.write(`uploaded ${name}: ${size}\n`);
      else
        stream.write(
          `uploading ${name}: ${Math.floor((100 * bytesDone) / bytesTotal)} % of ${size}${isTerminal ? "" : "\n"}`,
        );
    },
    jobFinished: erase,
  });
  return () => {
    stopListening();
    erase();
  };
}

function progressLine({ name, taskCount, doneCount }: StageProgress, stageCount: number): string {
  const filled = taskCount === 0 ? barCells : Math.round((doneCount / taskCount) * barCells);
  const others = stageCount > 1 ? `, and ${stageCount - 1} more stages` : "";
  return `[${"█".repeat(filled)}${"·".repeat(barCells - filled)}] ${doneCount}/${taskCount} ${name}${others}`;
}
