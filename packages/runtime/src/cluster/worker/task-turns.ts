import { createTaskPace } from "../../core/task-pace.ts";
import { reviveError } from "../../executor/portable-error.ts";
import type { Thread } from "../../executor/thread.ts";
import type { DoneMessage, TaskEnd, TaskMessage } from "../../executor/thread-messages.ts";

/** Maximum number of tasks in one message to a thread. */
const tasksMax = 8;

/** A task that waits for a thread. */
export interface TaskTurn {
  /** Call it with the thread that the task has borrowed. Returns without using it if the task has run with an earlier one. */
  readonly run: (thread: Thread) => Promise<DoneMessage>;
  /** Gives the turn up. Resolves when the task does not run. */
  readonly leave: () => Promise<void>;
}

/** Lets a task of a brisk stage take waiting ones with it, because waking a thread takes longer than such a task. */
export interface TaskTurns {
  enter(task: TaskMessage): TaskTurn;
  forget(stageKeys: readonly string[]): void;
}

interface Waiting {
  readonly task: TaskMessage;
  /** Resolves to undefined if the other task's thread has not run this one, or was lost. */
  taken?: Promise<TaskEnd | undefined>;
}

export function createTaskTurns(): TaskTurns {
  const waiting = new Set<Waiting>();
  const pace = createTaskPace();

  const lead = async (task: TaskMessage, thread: Thread): Promise<TaskEnd> => {
    const others = pace.isBrisk(task.stageKey)
      ? [...waiting].filter((one) => one.task.stageKey === task.stageKey && !isOver(one.task)).slice(0, tasksMax - 1)
      : [];
    const ends = thread.runTasks([task, ...others.map((one) => one.task)]);
    for (const [index, other] of others.entries()) {
      waiting.delete(other);
      other.taken = ends.then(
        (all) => all[index + 1],
        () => undefined,
      );
    }
    return (await ends)[0];
  };

  return {
    enter(task) {
      const own: Waiting = { task };
      waiting.add(own);
      return {
        async run(thread) {
          waiting.delete(own);
          const end = (await own.taken) ?? (await lead(task, thread));
          if (end.kind === "failed") throw reviveError(end.error);
          if (!isOver(task)) pace.ended(task.stageKey, end.ranMs);
          return end;
        },
        async leave() {
          waiting.delete(own);
          await own.taken;
        },
      };
    },
    forget: (stageKeys) => pace.forget(stageKeys),
  };
}

function isOver({ jobIsOver }: TaskMessage): boolean {
  return Atomics.load(jobIsOver, 0) === 1;
}
