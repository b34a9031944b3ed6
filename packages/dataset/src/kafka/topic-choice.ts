import { isRegExp } from "node:util/types";
import { warnOnce } from "@tutti/stdx";
import { topicsIn } from "./record-places.ts";
import type { RecordReader } from "./topic-log.ts";

/** The default topic with the last batch of each query. */
export const defaultBatchTopic = "tutti-batches";

/** The value of the option `topic`. */
export interface TopicChoice {
  /** The topics that are known without a look at the brokers. */
  readonly names: readonly string[];
  readonly isPattern: boolean;
  readonly text: string;
  readonly includes: (name: string) => boolean;
}

export function topicChoice(topic: string | readonly string[] | RegExp): TopicChoice {
  if (!isRegExp(topic)) {
    const names = topicsIn(topic);
    return { names, isPattern: false, text: names.join(", "), includes: (name) => names.includes(name) };
  }
  // Unlike `test`, `search` ignores the position that a global pattern remembers.
  const includes = (name: string): boolean =>
    !name.startsWith("__") && name !== defaultBatchTopic && name.search(topic) !== -1;
  return { names: [], isPattern: true, text: String(topic), includes };
}

/** The list of a cluster with more topics is kept for a time, because it is large. */
const largeCluster = { topicsMin: 200, keptMs: 5_000 } as const;

/** Returns a function that finds the chosen topics. */
export function topicLister({
  names,
  isPattern,
  text,
  includes,
}: TopicChoice): (reader: RecordReader) => Promise<readonly string[]> {
  let found = names;
  let keptUntilMs = isPattern ? 0 : Infinity;
  return async (reader) => {
    if (performance.now() < keptUntilMs) return found;
    const all = await reader.topicNames();
    if (all.length > largeCluster.topicsMin) keptUntilMs = performance.now() + largeCluster.keptMs;
    found = all.filter(includes).sort();
    if (found.length === 0) warnOnce("TUTTI_OPERATION", `no topic matches ${text} yet`);
    return found;
  };
}
