import { kafkaLog } from "./topics/kafka-log.ts";
import { givenLog } from "./topics/topics-log.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import type { TopicLog } from "./topic-log.ts";

/** Chooses between an address and topics that the program has opened. Connects to nothing. */
export function openLog({ servers, ...options }: KafkaOptions): TopicLog {
  if (typeof servers === "object" && servers !== null && "openTopic" in servers) return givenLog(servers);
  return kafkaLog({ ...options, servers });
}
