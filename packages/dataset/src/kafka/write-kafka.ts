import { randomUUID } from "node:crypto";
import type { AnyFrame } from "../frame/columns/column-types.ts";
import { planOf } from "../frame/frame-plan.ts";
import { addRows } from "./add-rows.ts";
import { writerOptionsIn } from "./compression.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import { openLog } from "./open-log.ts";
import { targetIn, type RecordTarget } from "./record-of-row.ts";
import type { RecordWriterOptions } from "./topic-log.ts";
import { checkWriteOptions } from "./check-kafka-options.ts";

/** Options of {@link writeKafka}. */
export interface KafkaWriteOptions extends KafkaOptions, RecordTarget, RecordWriterOptions {}

/** Writes the rows of a frame to topics, in one transaction. If it fails, readers see none of them. */
export async function writeKafka(frame: AnyFrame, options: KafkaWriteOptions): Promise<void> {
  planOf("writeKafka", frame);
  checkWriteOptions("writeKafka", options);
  const target = targetIn(options);
  const how = writerOptionsIn(options);
  const writer = await openLog(options).openWriter(`tutti-${randomUUID()}`, how);
  try {
    await writer.transact((add) => addRows(add, frame, target));
  } finally {
    await writer.close();
  }
}
