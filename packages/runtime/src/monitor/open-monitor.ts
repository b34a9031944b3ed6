import type { MonitorOptions } from "./monitor-options.ts";
import { ProgramMonitor, type MonitoredExecutor } from "./program-monitor.ts";

/** Follows the events of an executor. undefined: the options ask for nothing, and no code of the monitor has run. */
export function openMonitor(executor: MonitoredExecutor, options: MonitorOptions): ProgramMonitor | undefined {
  if ((options.web ?? options.eventLog ?? undefined) === undefined) return undefined;
  return new ProgramMonitor(executor, options);
}
