import type { TaskModule } from "@tutti/runtime";
import { urlBeside } from "@tutti/runtime/internal";

/**
 * Module with the tasks of this package. Executors load it. It is next to this file in the sources and in the build.
 */
export const workerModule: TaskModule = {
  specifier: "@tutti/dataset/worker",
  url: urlBeside(import.meta.url, "worker"),
};

/** The program that Spark's executors start, with the tasks that only they run. */
export const sparkWorkerModule: TaskModule = {
  specifier: "@tutti/dataset",
  url: urlBeside(import.meta.url, "spark-worker"),
};
