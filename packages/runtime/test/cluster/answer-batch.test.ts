import { expect, test } from "vitest";
import { createAnswerBatch } from "../../src/cluster/worker/answer-batch.ts";

function open() {
  const sent: string[] = [];
  const timers = new Set<() => void>();
  const after = (_ms: number, run: () => void) => {
    timers.add(run);
    return () => void timers.delete(run);
  };
  const passTime = () => timers.forEach((run) => run());
  return { sent, passTime, batch: createAnswerBatch((answer: string) => void sent.push(answer), { after }) };
}

test("answers leave together before the queue of tasks is empty, and at once without a queue", () => {
  const { sent, batch } = open();
  batch.add("a", 0);
  batch.add("b", 3);
  expect(sent).toEqual(["a"]);
  batch.add("c", 2);
  expect(sent).toEqual(["a", "b", "c"]);
});

test("an answer does not wait for a long task", () => {
  const { sent, passTime, batch } = open();
  batch.add("a", 9);
  passTime();
  expect(sent).toEqual(["a"]);
});
