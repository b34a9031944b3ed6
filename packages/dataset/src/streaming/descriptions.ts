import type { KafkaSinkOptions } from "../kafka/kafka-sink.ts";
import type { KafkaSourceOptions } from "../kafka/kafka-source.ts";
import type { ScanNode } from "../plan/plan-node.ts";
import type { FileStreamOptions } from "./stream-reader.ts";

/** The settings of a source, from which another engine builds its own. */
export type SourceDescription =
  | { readonly kind: "files"; readonly scan: ScanNode; readonly options: FileStreamOptions }
  | { readonly kind: "rate"; readonly rowsPerSecond: number }
  | { readonly kind: "kafka"; readonly options: KafkaSourceOptions<unknown, unknown> };

/** Sources and sinks without an entry exist only in this process. */
export const sourceDescriptions: WeakMap<object, SourceDescription> = new WeakMap();
export const kafkaSinkDescriptions: WeakMap<object, KafkaSinkOptions> = new WeakMap();

/** Notes the settings of a source, and returns the source. */
export function described<T extends object>(source: T, description: SourceDescription): T {
  sourceDescriptions.set(source, description);
  return source;
}
