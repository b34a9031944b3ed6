import { type EventNames, guardListeners, guardLogger } from "@tutti/stdx";
import { EventEmitter } from "eventemitter3";
import { inMicrotask } from "../../client/calls/real-timers.ts";
import { invalidOptions } from "../../coord-error.ts";
import type { ServerEvents, EmitEvent } from "../../ports/server-event.ts";
import { logEvents } from "./logger.ts";
import type { ServerMode } from "../shared/server-mode.ts";
import type { ResolvedOptions } from "../shared/server-options.ts";

/** Events of a running server. */
export interface CoordServerEvents extends ServerEvents {
  /** The role of the server has changed. */
  mode: [event: { readonly mode: ServerMode }];
}

const serverEventNames: EventNames<CoordServerEvents> = {
  owner: "a server",
  toError: invalidOptions,
  names: {
    mode: true,
    connectionOpened: true,
    connectionClosed: true,
    connectionRefused: true,
    sessionAttached: true,
    sessionExpired: true,
    sessionEnded: true,
    authFailed: true,
    audit: true,
  },
};

export function createServerEvents(options: ResolvedOptions): EventEmitter<CoordServerEvents> {
  const events = guardListeners(new EventEmitter<CoordServerEvents>(), serverEventNames);
  if (options.logger !== undefined) logEvents(events, guardLogger(options.logger), options);
  return events;
}

/** Returns a function that emits events. Listeners run later, so that their exceptions cannot interrupt the server. */
export function createEmit(events: EventEmitter<CoordServerEvents>): EmitEvent {
  const emit = (type: string, event: unknown): boolean => (events as unknown as EventEmitter).emit(type, event);
  return (type, event) => {
    if (events.listenerCount(type) > 0) inMicrotask(() => emit(type, event));
  };
}
