import type { ReplicaMessage } from "../core/messages.ts";

/** Assumed size of a message without its payload. */
const headBytes = 48;

/** Estimates the size of a message without encoding it. */
export function messageBytes(message: ReplicaMessage): number {
  if ("entry" in message) return headBytes + message.entry.payload.length;
  if ("chunk" in message) return headBytes + (message.chunk?.length ?? 0);
  if ("payload" in message) return headBytes + message.payload.length;
  if ("bytes" in message) return headBytes + message.bytes.length;
  return headBytes + ("record" in message ? (message.record?.entry.payload.length ?? 0) : 0);
}
