import type { TaskModule } from "../core/job.ts";
import type { TaskFunction } from "../core/task.ts";
import { RuntimeError } from "../runtime-error.ts";
import { checkModuleFile, explainReplaced } from "./module-file.ts";

/** Imports the module with a stage's code. Node.js caches modules, so a second call costs a lookup. */
export async function loadTask(module: TaskModule, exportName: string): Promise<TaskFunction> {
  const exports = (await import(module.url).catch((thrown: unknown) => {
    checkModuleFile(module.url, module.specifier);
    const replaced = explainReplaced(thrown, module.url, module.specifier);
    if (replaced !== undefined) throw new RuntimeError("task-failed", replaced, { cause: thrown });
    throw thrown;
  })) as Readonly<Record<string, unknown>>;
  const task = exports[exportName];
  if (typeof task !== "function") {
    throw new RuntimeError("invalid-argument", `${module.specifier} exports no task named ${exportName}`);
  }
  return task as TaskFunction;
}
