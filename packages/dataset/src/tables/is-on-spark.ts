import type { Shape } from "../frame/columns/column-types.ts";
import { sessionOf } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";

/**
 * True if a frame belongs to `connectSpark`, so that its writes use the member `spark` of a sink.
 * @internal
 */
export function isOnSpark<S extends Shape>(frame: DataFrame<S>): boolean {
  return sessionOf(frame).host.isOnSpark === true;
}
