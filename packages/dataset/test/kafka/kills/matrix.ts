import type { KafkaPlace } from "../topics.ts";
import { killPoints, runKilled, runPaused, type QueryToKill } from "./kill-query.ts";
import { differenceOf, idsByRun } from "./written-ids.ts";

/** The ids of the records. Some occur twice. */
const ids = [1, 2, 3, 3, 4, 5, 5, 6, 1, 7, 8, 9, 2, 10, 11, 12, 13, 14, 15, 4];
const input = "kill-input";
const partitions = 3;
const batchCount = 4;
/** How many queries run at once. They wait most of their time. */
const slotCount = 2;

/** Kills queries at each point of a batch. Returns what is wrong with each query and its output; undefined: nothing. */
export async function runKillMatrix(
  { kafka, topics }: KafkaPlace,
  rounds: number,
): Promise<ReadonlyMap<string, string | undefined>> {
  await topics.create(input, partitions);
  const records = ids.map((id) => JSON.stringify({ id }));
  await topics.send(input, records);
  const queries = Array.from({ length: rounds }, (_, round) => queriesOf(round, kafka.servers)).flat();
  const problems = new Map<string, string | undefined>();
  const waiting = [...queries];
  const work = async (): Promise<void> => {
    for (let query = waiting.shift(); query !== undefined; query = waiting.shift()) {
      await topics.create(query.output, partitions);
      const run = query.signal === "SIGSTOP" ? runPaused : runKilled;
      problems.set(query.name, await run(query).then(() => undefined, String));
    }
  };
  await Promise.all(Array.from({ length: slotCount }, work));
  const found = idsByRun(kafka.valuesIn(/kill-output-.*/));
  for (const { name, hasState } of queries) {
    const problem = differenceOf(found.get(name) ?? [], hasState ? [...new Set(ids)] : ids);
    problems.set(name, problems.get(name) ?? problem);
  }
  return problems;
}

/** Returns a query for each point. Later rounds kill other batches, with and without a state, and more often. */
function queriesOf(round: number, servers: string): readonly QueryToKill[] {
  return [...killPoints, "paused" as const].map((at, index) => {
    const isPaused = at === "paused";
    const batch = (index + round) % batchCount;
    const hasState = (index + round) % 2 === 0;
    const killCount = isPaused ? 1 : 1 + (round % 3);
    return {
      name: `${at} in batch ${batch}, ${hasState ? "with" : "without"} state, ${killCount}x, round ${round}`,
      servers,
      input,
      output: `kill-output-${round}-${at}`,
      point: isPaused ? "rows-added" : at,
      batch,
      hasState,
      killCount,
      recordsPerBatch: Math.ceil(ids.length / batchCount),
      signal: isPaused ? "SIGSTOP" : "SIGKILL",
    };
  });
}
