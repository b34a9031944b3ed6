import { ByteReader } from "./byte-reader.ts";
import { ByteWriter } from "./byte-writer.ts";
import { type ByTopic, byTopic, type Codec, data, int16, int32, list, record, text } from "./codec.ts";

// The members of a group exchange these through the server, which does not read them.

const subscription = record({ version: int16, topics: list(text), userData: data });
const assignment = record({ version: int16, topics: byTopic(int32), userData: data });
const form = { version: 0, isFlexible: false };
const noData = new Uint8Array(0);

function encode<T>(codec: Codec<T>, value: T): Uint8Array {
  const writer = new ByteWriter(form);
  codec.write(writer, value);
  return writer.join();
}

/** Encodes the topics that a member wants to read. */
export function encodeSubscription(topics: readonly string[]): Uint8Array {
  return encode(subscription, { version: 0, topics, userData: noData });
}

/** Newer members send further fields, which matter only to strategies that we do not offer. */
export function decodeSubscription(bytes: Uint8Array): readonly string[] {
  return subscription.read(new ByteReader(bytes, form)).topics;
}

/** Encodes the partitions that a member gets. */
export function encodeAssignment(topics: readonly ByTopic<number>[]): Uint8Array {
  return encode(assignment, { version: 0, topics, userData: noData });
}

/** No bytes: the member gets nothing. */
export function decodeAssignment(bytes: Uint8Array): readonly ByTopic<number>[] {
  return bytes.length === 0 ? [] : assignment.read(new ByteReader(bytes, form)).topics;
}
