import type { TaskContext, TaskOutput } from "@tutti/runtime";
import { runNative } from "@tutti/runtime/internal";
import { withWarningNotes } from "../../base/warnings/task-warnings.ts";

/**
 * Runs a fragment. Loads the engine for the first one, so that workers that run only RDDs do not need it.
 * @internal
 */
export async function runFragment(context: TaskContext): Promise<TaskOutput> {
  const { runSqlFragment } = await runNative(() => import("./run-fragment.ts"));
  return await withWarningNotes(() => runSqlFragment(context));
}
