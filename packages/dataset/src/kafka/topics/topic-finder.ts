import { withDetails } from "@tutti/stdx";
import type { Compression, PortableTopic, PortableTopics, RecordCodec } from "@tutti/topics";
import { DatasetError } from "../../base/dataset-error.ts";
import type { EmbeddedTopic, EmbeddedTopics } from "./embedded-topics.ts";

/** Topics without `fetchTopics` and `fetchOffsets` are a stand-in, or belong to an older `@tutti/topics`. */
export type GivenTopics = PortableTopics | EmbeddedTopics;
export type BytesTopic = PortableTopic<Uint8Array, Uint8Array> | EmbeddedTopic;

/** Returns the description of a topic. undefined: it does not exist. */
export async function describeTopic(
  topics: GivenTopics,
  name: string,
): Promise<
  { readonly name: string; readonly id?: string; readonly settings?: Readonly<Record<string, string>> } | undefined
> {
  const found = "fetchTopics" in topics ? await topics.fetchTopics([name]) : topics.listTopics();
  return found.find((one) => one.name === name);
}

/** Returns a topic that exists, or throws `not-found`. */
export type FindTopic = (name: string) => Promise<BytesTopic>;

const unchanged = (bytes: Uint8Array): Uint8Array => bytes;
const codec: RecordCodec<Uint8Array> = { encode: unchanged, decode: unchanged };
export const codecs: Readonly<Record<"key" | "value", RecordCodec<Uint8Array>>> = { key: codec, value: codec };

/** `describe` returns the beginning of an error message. */
export function topicFinder(
  topics: GivenTopics,
  options: { readonly describe: (topic: string) => string; readonly compression?: Compression | undefined },
): FindTopic {
  const { describe, compression = "none" } = options;
  const opened = new Map<string, BytesTopic>();
  return async (name) => {
    const known = opened.get(name);
    if (known !== undefined) return known;
    // Opening a topic would create it.
    if ((await describeTopic(topics, name)) === undefined)
      throw withDetails(new DatasetError("not-found", `${describe(name)}topic ${name} does not exist`), {
        kind: "no-topic",
        topic: name,
      });
    const form = { ...codecs, compression };
    const topic = await topics.openTopic(name, form);
    opened.set(name, topic);
    return topic;
  };
}
