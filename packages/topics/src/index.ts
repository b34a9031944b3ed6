export { openTopics } from "./client/open-topics.ts";
export { bytes, json, type RecordCodec, text } from "./client/record-codec.ts";
export {
  type ConsumeOptions,
  type Consumer,
  type Header,
  type NewRecord,
  type PartitionOffsets,
  type ProducerOptions,
  type ReadOptions,
  type RecordPosition,
  type Topic,
  type TopicDescription,
  type TopicOptions,
  type TopicRecord,
  type Topics,
  type TopicsOptions,
  type Transaction,
  type TransactionalProducer,
} from "./client/topics.ts";
export { type TopicSettingName } from "./core/setting-rows.ts";
export { type TopicSettings } from "./core/topic-settings.ts";
export { TopicsError, type TopicsErrorCode } from "./topics-error.ts";
