// Runs generated cases of late work on a consumer with a handler, in virtual time. Topics store no attempts, so a
// record that ends its process would do so for ever. These cases therefore have no deaths.
import { setImmediate as nextTurn } from "node:timers/promises";
import { pause, raceAbort } from "@tutti/stdx";
import { drawLateWork, judgeLateWork, type WorkEvent, type WorkOutcome } from "@tutti/testkit";
import { vi } from "vitest";
import { openTopics, type RecordFailure, type RecordHandler, TopicsError } from "../../src/index.ts";

export function useFakeTimers(): void {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"] });
}

/** Advances the time in steps, between which the consumers can work. */
export async function advanceUntil(isDone: () => boolean, stepMs: number): Promise<void> {
  for (let stepCount = 0; stepCount < 400 && !isDone(); stepCount += 1) {
    await nextTurn();
    await vi.advanceTimersByTimeAsync(stepMs);
  }
}

/** Returns the faults of a consumer in one case. */
export async function judgeConsumer(seed: number): Promise<readonly string[]> {
  const limits = { faults: ["throw", "finish-late", "hang"], itemsMax: 8, timeoutsMs: [4000], killsMax: 0 } as const;
  const work = drawLateWork(seed, limits);
  const { items, concurrency, attemptsMax, timeoutMs, choose } = work;
  const isDeaf = items.includes("hang") && choose("a hanging record ignores its signal", [false, false, true]);
  const partitions = choose("partitions", [1, 2, 4]);
  const warnings: string[] = [];
  await using topics = await openTopics({ onWarning: (message) => warnings.push(message) });
  const topic = await topics.openTopic("t", { partitions });
  await topic.sendAll(items.map((_, item) => ({ value: String(item), partition: item % partitions })));
  const trace: WorkEvent[] = [];
  let outcomeCount = 0;
  const report = (item: number, outcome: WorkOutcome): void => {
    trace.push({ kind: "outcome", item, outcome });
    outcomeCount += 1;
  };
  const host = "the consumer";
  const handler: RecordHandler = async ({ value }, context) => {
    const item = Number(value);
    const behavior = items[item];
    const never = new Promise<never>(() => undefined);
    trace.push({ kind: "start", item, host });
    try {
      if (behavior === "hang") await (isDeaf ? never : raceAbort(never, context.signal, () => new Error("cut")));
      await pause(timeoutMs * (behavior === "finish-late" ? 1.5 : choose(`time ${item}`, [0, 0.7])));
      if (behavior === "throw") throw new Error("the record is bad");
      report(item, "succeeded");
    } finally {
      trace.push({ kind: "end", item, host });
    }
  };
  const onFailure = ({ error, partition, offset, outcome }: RecordFailure): void => {
    const item = Number(offset) * partitions + partition;
    if (outcome !== "retry") report(item, error instanceof TopicsError ? "timed-out" : "failed");
  };
  const options = { group: "g", concurrency, recordTimeoutMs: timeoutMs, retry: { attemptsMax }, onFailure };
  const consumer = topic.consume({ ...options, deadLetterTopic: "dead", shutdownTimeoutMs: 0 }, handler);
  let hasStopped = false;
  consumer.stopped.catch(() => (hasStopped = true));
  const hasLeft = (): boolean => isDeaf && warnings.length > 0 && (hasStopped || consumer.partitions.length === 0);
  await advanceUntil(() => outcomeCount === items.length || hasLeft(), timeoutMs / 4);
  const faults = judgeLateWork(work, trace, {
    concurrencyOf: "host",
    startsMax: { throw: attemptsMax, hang: isDeaf ? 1 : attemptsMax },
    // A stuck consumer leaves its other records to the rest of its group.
    outcomes: hasLeft()
      ? {
          return: ["succeeded", "none"],
          throw: ["failed", "none"],
          "finish-late": ["succeeded", "none"],
          hang: ["none"],
        }
      : { "finish-late": ["succeeded"] },
  });
  let isClosed = false;
  void Promise.allSettled([consumer.close()]).then(() => (isClosed = true));
  await advanceUntil(() => isClosed, 1);
  return faults;
}
