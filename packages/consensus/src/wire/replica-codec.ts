import type { ReplicaMessage } from "../core/messages.ts";
import { isSlotMessage } from "../core/slot-paxos/slot-messages.ts";
import { decodeSlotMessage, encodeSlotMessage, slotKindMin } from "./slot-codec.ts";
import { decodeZabMessage, encodeZabMessage, zabWireVersion } from "./zab-codec.ts";

/** Version of both encodings. The ends of a link compare it in the handshake. */
export const wireVersion: number = zabWireVersion;

/** Oldest supported version. Lets upgraded members talk to others during an upgrade. */
export const oldestWireVersion = 1;

/**
 * Returns the oldest version that understands a message. An ensemble that never changed its members needs only messages
 * of version 1.
 */
export function oldestVersionFor(message: ReplicaMessage): number {
  if (isSlotMessage(message)) return 2;
  switch (message.kind) {
    case "notification":
    case "snap":
    case "offerSnap":
      return message.configuration === undefined ? 1 : 2;
    case "proposal":
    case "inform":
    case "offerEntry":
      return message.entry.configuration === undefined ? 1 : 2;
    case "upToDate":
      return message.guest ? 2 : 1;
    case "request":
      return message.members === undefined ? 1 : 2;
    case "handOver":
      return 3;
    case "greeting":
      return 4;
    default:
      return 1;
  }
}

const greetingKind = 41;

/** Encodes a message. `prefix` is an optional byte before it, for use by the transport. */
export function encodeMessage(message: ReplicaMessage, prefix?: number): Uint8Array {
  if (message.kind === "greeting") {
    const head = prefix === undefined ? [greetingKind] : [prefix, greetingKind];
    const bytes = new Uint8Array(head.length + message.bytes.length);
    bytes.set(head);
    bytes.set(message.bytes, head.length);
    return bytes;
  }
  return isSlotMessage(message) ? encodeSlotMessage(message, prefix) : encodeZabMessage(message, prefix);
}

/** Decodes a message. Throws `malformed-message` if the bytes are invalid. */
export function decodeMessage(bytes: Uint8Array): ReplicaMessage {
  const [number = 0] = bytes;
  if (number === greetingKind) return { kind: "greeting", bytes: bytes.subarray(1) };
  return number >= slotKindMin ? decodeSlotMessage(bytes) : decodeZabMessage(bytes);
}
