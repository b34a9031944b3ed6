import { guardListeners, type EventNames } from "@tutti/stdx";
import { EventEmitter } from "eventemitter3";
import type { JobEvents } from "../core/job-events.ts";
import { invalidArgument } from "../runtime-error.ts";

const eventNames: EventNames<JobEvents> = {
  owner: "an executor or a context",
  toError: invalidArgument,
  names: {
    jobStarted: true,
    stageStarted: true,
    taskStarted: true,
    taskStopped: true,
    taskFinished: true,
    taskFailed: true,
    stageFinished: true,
    workerJoined: true,
    workerLost: true,
    workerExcluded: true,
    workerSpared: true,
    workerReleased: true,
    workerPaused: true,
    keptLost: true,
    uploadProgressed: true,
    callFinished: true,
    callFailed: true,
    jobFinished: true,
    workStarted: true,
    workProgressed: true,
    workFinished: true,
    streamReported: true,
    queryStarted: true,
    queryProfiled: true,
    queryFinished: true,
  },
};

export function createJobEmitter(): EventEmitter<JobEvents> {
  return guardListeners(new EventEmitter<JobEvents>(), eventNames);
}
