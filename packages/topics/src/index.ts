export { openTopics } from "./client/open-topics.ts";
export { type AsyncRecordCodec, bytes, json, type RecordCodec, text } from "./client/record-codec.ts";
export {
  type Compression,
  type ConsumeOptions,
  type Consumer,
  type GroupDescription,
  type HandlerConsumer,
  type HandlerOptions,
  type Header,
  type NewRecord,
  type OffsetOptions,
  type PartitionLag,
  type PartitionOffsets,
  type PortableTopic,
  type PortableTopics,
  type ProducerOptions,
  type ReadOptions,
  type RecordFailure,
  type RecordHandler,
  type RecordPosition,
  type ResetOptions,
  type SendOptions,
  type RetryOptions,
  type Topic,
  type TopicDescription,
  type TopicOptions,
  type TopicRecord,
  type Topics,
  type TopicsOptions,
  type Transaction,
  type TransactionalProducer,
} from "./client/topics.ts";
export { type Acl, type AclFilter, type AclOperation, type AclResourceType, type NewAcl } from "./core/acl.ts";
export { type TopicSettingName } from "./core/setting-rows.ts";
export { type TopicSettings } from "./core/topic-settings.ts";
export { type Logger } from "./ports/logger.ts";
export { type ConnectOptions, connectTopics, type SaslLogin, type SaslSecret } from "./remote/connect-topics.ts";
export { TopicsError, type TopicsErrorCode, type TopicsErrorOptions } from "./topics-error.ts";
