import { randomUUID } from "node:crypto";
import { waitAtMost } from "@tutti/stdx/timers";
import { throwIfAborted, untilAborted } from "../base/aborted.ts";
import { checkArguments } from "../base/call-checks.ts";
import { DatasetError, asMaybeApplied } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import type { AnyFrame } from "../frame/columns/column-types.ts";
import { sessionOf } from "../frame/data-frame-handle.ts";
import { planOf } from "../frame/frame-plan.ts";
import { addRows } from "./add-rows.ts";
import { writerOptionsIn } from "./compression.ts";
import type { KafkaOptions } from "./kafka-options.ts";
import { openLog } from "./open-log.ts";
import { targetIn, type RecordTarget } from "./record-of-row.ts";
import type { RecordWriter, RecordWriterOptions } from "./topic-log.ts";
import { checkWriteOptions } from "./check-kafka-options.ts";

/** Options of {@link writeKafka}. */
export interface KafkaWriteOptions extends KafkaOptions, RecordTarget, RecordWriterOptions {
  /** Cancels the write, unless its commit is already in flight. Default: none. */
  readonly signal?: AbortSignal | undefined;
}

/** A canceled write waits this long for the brokers to abort its transaction. Otherwise the transaction times out. */
const abortMsMax = 2_000;

/** Writes the rows of a frame to topics, in one transaction. If it fails, readers see none of them. */
export async function writeKafka(frame: AnyFrame, options: KafkaWriteOptions): Promise<void> {
  checkArguments("writeKafka", arguments, 2);
  planOf("writeKafka", frame);
  await sessionOf(frame).host.warnings.around(() => writeRecords(frame, options));
}

async function writeRecords(frame: AnyFrame, options: KafkaWriteOptions): Promise<void> {
  checkWriteOptions("writeKafka", options);
  const target = targetIn(options);
  const how = writerOptionsIn(options);
  const signal = options.signal ?? undefined;
  if (signal !== undefined && typeof signal.addEventListener !== "function")
    throw new DatasetError("invalid-argument", `writeKafka: signal must be an AbortSignal, got ${shorten(signal)}`);
  throwIfAborted(signal);
  const givenUp = new AbortController();
  const opening = openLog(options).openWriter(`tutti-${randomUUID()}`, how, givenUp.signal);
  let isCommitting = false;
  const write = (writer: RecordWriter): Promise<void> =>
    writer.transact(async (add) => {
      await addRows(add, frame, target, { caller: "writeKafka", signal });
      throwIfAborted(signal);
      isCommitting = true;
    });
  const writing = opening.then(async (writer) => {
    try {
      await write(writer);
    } finally {
      await writer.close().catch((thrown: unknown) => {
        throw isCommitting ? asMaybeApplied(thrown) : thrown;
      });
    }
  });
  try {
    await untilAborted(() => writing, signal);
  } catch (thrown) {
    if (isCommitting) return await writing;
    await waitAtMost(
      writing.catch(() => undefined),
      abortMsMax,
      { unref: true },
    );
    givenUp.abort();
    throw thrown;
  }
}
