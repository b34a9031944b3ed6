import { expect, test } from "vitest";
import { AnswerTable } from "../../src/driver/calls/answer-table.ts";
import { automaticClient, automaticSequenceStart } from "../../src/driver/calls/automatic-requests.ts";
import { OvertakenCalls } from "../../src/driver/calls/overtaken-calls.ts";
import { defineMachine, paxos, slotPaxos, zab } from "../../src/index.ts";
import { Ensemble } from "./ensemble.ts";

const machine = defineMachine({
  initial: { seen: [] as number[] },
  commands: { note: (state, number: number) => void state.seen.push(number) },
});

test.each([zab(), paxos(), slotPaxos()])("calls keep their order across a failover of $name", async (protocol) => {
  const ensemble = new Ensemble(3, { protocol });
  const [leader, caller, third] = await ensemble.deployAll(machine);
  for (const other of [caller, third]) ensemble.network.cut(leader.status().id, other.status().id);
  const calls: Promise<unknown>[] = [];
  const progress = { hasFirstEnded: false };
  while (!progress.hasFirstEnded) {
    calls.push(caller.commands.note(calls.length).finally(() => (progress.hasFirstEnded = true)));
    await new Promise((resolve) => (calls.length < 500 ? setImmediate(resolve) : setTimeout(resolve)));
  }
  await Promise.all(calls);
  expect(await caller.read(({ seen }) => seen)).toEqual(calls.map((_, index) => index));
});

test("a leader finds a call whose successor is applied or prepared, but orders no ids of callers", () => {
  const table = new AnswerTable();
  const client = automaticClient(1n << 40n);
  const answer = { position: 1n, rejected: false, answer: new Uint8Array(0) };
  table.record(client, automaticSequenceStart + 2, answer);
  table.record(7n, 2, answer);
  const calls = new OvertakenCalls(table);
  const isOvertaken = (turn: number): boolean => calls.isOvertaken({ client, sequence: automaticSequenceStart + turn });
  expect([1, 3, 5, 4].map(isOvertaken)).toEqual([true, false, false, true]);
  calls.endTerm();
  expect([isOvertaken(3), calls.isOvertaken({ client: 7n, sequence: 1 })]).toEqual([false, false]);
});
