import type { TaskContext } from "@tutti/runtime";
import { randomUuid } from "@tutti/stdx/files";

const prefix = "_attempt-";

/**
 * Returns the name under which a task writes its part. It is unique, because attempts may run at the same time, and
 * different masters may number them alike.
 */
export function attemptName({ partition, attempt }: Pick<TaskContext, "partition" | "attempt">): string {
  return `${prefix}${partition}-${attempt}-${randomUuid()}`;
}

export function isAttemptName(name: string): boolean {
  return name.startsWith(prefix);
}
