import type { Data } from "../session/session.ts";

/**
 * Copies the data of a write at its call, so that the caller may reuse a buffer at once. A write can be sent much
 * later, or more than once.
 */
export function copyData(data: Data): Data {
  // Small copies come from the pool of Buffer, which is faster than an allocation.
  return data instanceof Uint8Array ? Buffer.from(data) : data;
}
