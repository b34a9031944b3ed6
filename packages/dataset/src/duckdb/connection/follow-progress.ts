import type { EngineConnection } from "./engine-connection.ts";
import type { QueryProgress } from "../../frame/data-frame.ts";

const reportEveryMs = 200;

/** Reports the progress of a connection's query. Returns the function that ends the reports. */
export async function followProgress(
  connection: EngineConnection,
  onProgress: ((progress: QueryProgress) => void) | undefined,
): Promise<() => void> {
  if (onProgress === undefined) return () => undefined;
  // The engine tracks progress only with its progress bar enabled.
  await connection.run("SET enable_progress_bar = true");
  await connection.run("SET enable_progress_bar_print = false");
  await connection.run("SET progress_bar_time = 0");
  const timer = setInterval(() => {
    const progress = connection.progress();
    if (progress !== undefined) onProgress(progress);
  }, reportEveryMs);
  return () => clearInterval(timer);
}
