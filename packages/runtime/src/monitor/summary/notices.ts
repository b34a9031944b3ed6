import { withoutCode } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import { closedReason, type LoggedEvent } from "./logged-event.ts";
import type { Tone } from "./page-view.ts";
import { bytesText, countText } from "./texts.ts";

/** Returns the line that the page shows for an event. undefined: the event is routine. */
export function noticeOf(event: LoggedEvent): readonly [text: string, tone: Tone] | undefined {
  switch (event.event) {
    case "elected":
      if (event.term === 1) return [`master ${event.master} starts a new cluster`, ""];
      return [`master ${event.master} takes over in term ${event.term}`, "bad"];
    case "programStarted":
      return [`${event.program} has started as process ${event.pid}`, ""];
    case "deposed":
      return [`master ${event.master} has stopped leading`, "bad"];
    case "workerJoined":
      return [`worker ${event.worker} registered with ${countText(event.slotCount, "slot")}`, "good"];
    case "workerLost":
      if (event.reason === closedReason) return [`worker ${event.worker} has stopped`, ""];
      return [`worker ${event.worker} is lost: ${event.reason}`, "bad"];
    case "workerPaused":
      if (!event.isPaused) return [`worker ${event.worker} has free memory and takes tasks again`, "good"];
      return [`worker ${event.worker} takes no tasks, because it uses ${bytesText(event.residentBytes)}`, "bad"];
    case "workerExcluded": {
      const what = `${tasksOf(event.stage)} for ${Math.round(event.forMs / 1000)} s`;
      return [`worker ${event.worker} is excluded from ${what}: ${event.reason}`, "bad"];
    }
    case "workerSpared":
      return [`worker ${event.worker} is excluded but used, because there is no other: ${event.reason}`, "bad"];
    case "workerReleased":
      return [`worker ${event.worker} may run ${tasksOf(event.stage)} again`, "good"];
    case "taskStarted":
      if (!event.overtakes || event.isAdopted) return undefined;
      return [`${taskOf(event)} is slow: a speculative attempt started on ${event.worker}`, ""];
    case "taskFailed": {
      const message = withoutCode(event.message.replace(`${RuntimeError.name}: `, ""));
      const where = event.worker === undefined ? "" : ` on ${event.worker}`;
      return [`${taskOf(event)} failed${where}: ${message}`, "bad"];
    }
    case "streamReported":
      return event.state === "failed" ? [`stream ${event.name ?? event.stream} failed`, "bad"] : undefined;
    default:
      return undefined;
  }
}

function tasksOf(stage: string | undefined): string {
  return stage === undefined ? "tasks" : `tasks of stage ${stage}`;
}

function taskOf({ job, stage, partition }: { job: string; stage: number; partition: number }): string {
  return `job ${job}, stage ${stage}, partition ${partition}`;
}
