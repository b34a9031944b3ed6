import type { Compression, PortableTopic, PortableTopics } from "@tutti/topics";
import { DatasetError } from "../../base/dataset-error.ts";

export type BytesTopic = PortableTopic<Uint8Array, Uint8Array>;

/** Returns a topic that exists, or throws `not-found`. */
export type FindTopic = (name: string) => Promise<BytesTopic>;

const unchanged = (bytes: Uint8Array): Uint8Array => bytes;
const codec = { encode: unchanged, decode: unchanged };

/** `describe` returns the beginning of an error message. */
export function topicFinder(
  topics: PortableTopics,
  options: { readonly describe: (topic: string) => string; readonly compression?: Compression | undefined },
): FindTopic {
  const { describe, compression = "none" } = options;
  const opened = new Map<string, BytesTopic>();
  return async (name) => {
    const known = opened.get(name);
    if (known !== undefined) return known;
    // Opening a topic would create it.
    if ((await topics.fetchTopics([name])).length === 0)
      throw new DatasetError("not-found", `${describe(name)}topic ${name} does not exist`);
    const topic = await topics.openTopic(name, { key: codec, value: codec, compression });
    opened.set(name, topic);
    return topic;
  };
}
