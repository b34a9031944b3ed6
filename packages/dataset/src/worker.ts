/**
 * Tasks of this package. The runtime loads them on every kind of executor.
 * @module
 */
import { registerValueClasses } from "./values/values.ts";
import { registerMlTools } from "./ml/data/task-tools.ts";

/** @internal */
export { runRddStage, runRddStage2 } from "./rdd/tasks/run-stage.ts";
/** @internal */
export { runFragment } from "./embedded-engine.ts";
/** @internal */
export { runGraphTask } from "./graph/run-graph-task.ts";

registerMlTools();
registerValueClasses();
