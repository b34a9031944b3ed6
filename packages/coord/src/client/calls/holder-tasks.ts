// A holder task is a function that a recipe runs under a lease: that of `hold`, of an election, or of a schedule. After
// an expiry, a rival may have the lease, so the task must not write in the session that follows.
//
// A task includes all that its function calls, until the function ends. Work that outlasts it belongs to no task.
import { AsyncLocalStorage } from "node:async_hooks";

/** A lease, as its session knows it. */
export interface HeldLease {
  readonly path: string;
  /** The `events` of the session, which its views and wrappers share. */
  readonly events: object;
  /** Id of the session that has created the node of the lease. */
  readonly owner: bigint;
}

interface HolderTask {
  readonly lease: HeldLease;
  isRunning: boolean;
}

const none: readonly never[] = [];
/** The tasks that enclose the running code. */
const tasks = new AsyncLocalStorage<readonly HolderTask[]>();
let runningCount = 0;

function enclosingTasks(): readonly HolderTask[] {
  return tasks.getStore()?.filter(({ isRunning }) => isRunning) ?? none;
}

/** Runs a function as the task of a lease. */
export async function runHolderTask<T>(lease: HeldLease, run: () => T | Promise<T>): Promise<T> {
  const task: HolderTask = { lease, isRunning: true };
  runningCount += 1;
  try {
    return await tasks.run([...enclosingTasks(), task], run);
  } finally {
    task.isRunning = false;
    runningCount -= 1;
    // Before Node.js 24, an enabled storage slows down all promises of the process.
    if (runningCount === 0) tasks.disable();
  }
}

/** Starts work that belongs to no task, even if a task causes it. */
export function outsideHolderTasks<T>(start: () => T): T {
  return runningCount === 0 ? start() : tasks.run(none, start);
}

/** Returns the leases of the tasks that enclose the running code. */
export function enclosingLeases(): readonly HeldLease[] {
  return runningCount === 0 ? none : enclosingTasks().map(({ lease }) => lease);
}
