import type { JobEvents } from "../core/job-events.ts";
import type { EventSource } from "../executor/executor.ts";

export type Listeners = { readonly [Name in keyof JobEvents]?: (event: JobEvents[Name][0]) => void };

/** Adds listeners. Returns the function that removes them. */
export function listenTo(events: EventSource<JobEvents>, listeners: Listeners): () => void {
  const entries = Object.entries(listeners) as [keyof JobEvents, never][];
  for (const [name, listener] of entries) events.on(name, listener);
  return () => {
    for (const [name, listener] of entries) events.off(name, listener);
  };
}
