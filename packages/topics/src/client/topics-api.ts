import { checkTopicName } from "../broker/topic.ts";
import type { Backend } from "./backend.ts";
import {
  checkProducerOptions,
  checkTopicChange,
  checkTopicNames,
  checkTopicOptions,
  resolveCompression,
  orNone,
  warnOfOtherOptions,
} from "./option-checks.ts";
import { text } from "./record-codec.ts";
import { TopicHandle } from "./topic-handle.ts";
import type { HandlerConsumer, Topics } from "./topics.ts";
import { openTransactionalProducer } from "./transactional-producer.ts";

const transactionTimeoutMs = 60_000;

/** Runs a change of a topic. A name that is no string would make the request malformed. */
async function withName(name: string, change: () => Promise<void>): Promise<void> {
  if (typeof name !== "string") checkTopicName(name);
  await change();
}

/** Returns the API over a backend. Only a backend in this process has the synchronous `offsets` of its topics. */
export function createTopicsApi(backend: Backend, listTopics: Topics["listTopics"]): Topics {
  const handlers = new Set<HandlerConsumer>();
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> =>
    (closing ??=
      handlers.size === 0
        ? backend.close()
        : Promise.allSettled([...handlers].map((one) => one.close())).then(() => backend.close()));
  return {
    openTopic: async (name, given) => {
      const options = orNone(given);
      checkTopicName(name);
      checkTopicOptions(options);
      const { partitions = 1, settings = {}, value, key } = options;
      const compression = resolveCompression(options.compression);
      const [existing] = await backend.describeTopics([name]);
      if (existing === undefined) await backend.ensureTopic(name, { partitions, settings });
      else warnOfOtherOptions(existing, options);
      // Without codecs both types are strings.
      return new TopicHandle(name, {
        ...{ backend, handlers, compression },
        value: (value ?? text) as NonNullable<typeof value>,
        key: (key ?? text) as NonNullable<typeof key>,
      });
    },
    alterTopic: (name, change) => {
      checkTopicChange(change);
      return withName(name, () =>
        backend.alterTopic(name, { partitions: change.partitions, changes: change.settings }),
      );
    },
    deleteTopic: (name) => withName(name, () => backend.deleteTopic(name)),
    listTopics,
    fetchTopics: async (names) => {
      checkTopicNames(names);
      return backend.describeTopics(names ?? undefined);
    },
    openProducer: (transactionalId, options = {}) => {
      checkProducerOptions(options);
      const { timeoutMs = transactionTimeoutMs } = orNone(options);
      return openTransactionalProducer(backend, { transactionalId, timeoutMs });
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}
