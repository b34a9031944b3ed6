import { nearestName } from "./nearest-name.ts";
import { showValue } from "./show-value.ts";

/** The events of an emitter. The compiler rejects a list that lacks one. */
export interface EventNames<Events> {
  /** Names the emitter in errors, such as "a session". */
  readonly owner: string;
  readonly names: Readonly<Record<keyof Events, true>>;
  readonly toError: (message: string) => Error;
}

/** The part of an emitter that registers listeners, with any types of events. */
interface Registry {
  on(event: never, listener: never, ...more: never[]): unknown;
  once(event: never, listener: never, ...more: never[]): unknown;
  off(event: never, listener: never, ...more: never[]): unknown;
}

type Listener = (...args: unknown[]) => void;
type Register = (event: unknown, listener: unknown, ...more: unknown[]) => unknown;

/**
 * Runs a callback of the user. If it throws, the error becomes an uncaught exception in a separate microtask, and the
 * caller continues.
 */
export function runGuarded(run: () => void): void {
  try {
    run();
  } catch (thrown) {
    queueMicrotask(() => {
      throw thrown;
    });
  }
}

/**
 * Isolates the listeners of a new emitter from each other. If one throws, the others still get the event, and `emit`
 * returns normally. A listener for an event that does not exist is an error. `onAdd` runs before each listener is
 * added.
 */
export function guardListeners<Emitter extends Registry, Events>(
  emitter: Emitter,
  events: EventNames<Events>,
  onAdd?: () => void,
): Emitter {
  const guarded = new WeakMap<Listener, Listener>();
  const guard = (listener: unknown): unknown => {
    // The emitter itself refuses values that are not functions.
    if (typeof listener !== "function") return listener;
    const known = guarded.get(listener as Listener);
    if (known !== undefined) return known;
    const made = function (this: unknown, ...args: unknown[]): void {
      runGuarded(() => void Reflect.apply(listener, this, args));
    };
    guarded.set(listener as Listener, made);
    return made;
  };
  for (const name of ["on", "once", "off"] as const) {
    const register = emitter[name].bind(emitter) as Register;
    Object.defineProperty(emitter, name, {
      value: (event: unknown, listener: unknown, ...more: unknown[]) => {
        if (name !== "off") {
          checkEvent(event, events);
          onAdd?.();
        }
        return register(event, guard(listener), ...more);
      },
    });
  }
  return emitter;
}

function checkEvent<Events>(event: unknown, { owner, names, toError }: EventNames<Events>): void {
  // `once` and `on` of node:events also listen to "error".
  if (event === "error" || Object.hasOwn(names, String(event))) return;
  const known = Object.keys(names);
  const nearest = nearestName(String(event), known);
  const hint = nearest === undefined ? "" : ` (did you mean ${nearest}?)`;
  throw toError(`${owner} has no event ${showValue(event)}${hint}; it has ${known.join(", ")}`);
}
