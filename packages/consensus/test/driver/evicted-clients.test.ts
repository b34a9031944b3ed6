import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { AnswerTable } from "../../src/driver/calls/answer-table.ts";
import {
  automaticClient,
  automaticSequenceMax,
  automaticSequenceStart,
  isAutomaticClient,
  isAutomaticSequence,
} from "../../src/driver/calls/automatic-requests.ts";
import { EvictedClients } from "../../src/driver/calls/evicted-clients.ts";

const answer = { position: 1n, rejected: false, answer: Uint8Array.of(7) };

test("above its limit, the lowest quarter of the evicted clients expires, except the active ones", async () => {
  const evicted = new EvictedClients(8);
  const add = (...ids: number[]): Promise<readonly string[]> =>
    collectWarnings(() => ids.forEach((id) => evicted.add(BigInt(id), id, new Set([2n]))));
  expect([await add(9, 8, 7), (await add(6)).length]).toEqual([[], 1]);
  await add(5, 4, 3, 2);
  expect(evicted.floor).toBe(0n);
  await add(1);
  const copy = new EvictedClients(8);
  copy.decode(evicted.encode());
  expect([copy.floor, ...[1n, 2n, 3n, 4n, 9n].map((id) => copy.sequenceOf(id))]).toEqual([
    3n,
    undefined,
    2,
    undefined,
    4,
    9,
  ]);
  copy.decode(new Uint8Array(0));
  expect([copy.floor, copy.sequenceOf(9n)]).toEqual([0n, undefined]);
});

test("a retry of an evicted client is expired, and a new id lies above all dropped ones", async () => {
  const table = new AnswerTable(2, 1, 4);
  table.remembersEvicted = true;
  await collectWarnings(() => {
    for (const client of [10n, 20n, 30n, 40n, 50n, 60n]) table.record(client, 3, answer);
  });
  const lookUp = (client: bigint, sequence: number): unknown => table.lookup(client, sequence);
  expect([lookUp(60n, 3), lookUp(60n, 2), lookUp(60n, 1)]).toEqual([answer, undefined, "expired"]);
  expect([lookUp(30n, 3), lookUp(30n, 4), lookUp(20n, 9), lookUp(21n, 1)]).toEqual([
    "expired",
    undefined,
    "expired",
    undefined,
  ]);
  expect([table.unexpired(21n), table.unexpired(20n), table.unexpired(1n)]).toEqual([21n, 41n, 22n]);
  // This request was in flight when its client was dropped.
  await collectWarnings(() => table.record(10n, 5, answer));
  expect([lookUp(10n, 4), lookUp(10n, 5), lookUp(10n, 6)]).toEqual(["expired", answer, undefined]);
});

test("automatic ids have their marks, which stay the same for stored logs", () => {
  expect([0n, 0xa5c3n, 0xa5c4n, 2n ** 64n - 1n].map(automaticClient)).toEqual([0xa5c3n, 0xa5c3n, 0x1a5c3n, 0xa5c3n]);
  expect([0x1a5c3n, 0x1a5c4n].map(isAutomaticClient)).toEqual([true, false]);
  const edges = [automaticSequenceStart, automaticSequenceMax].flatMap((edge) => [edge, edge + 1]);
  expect(edges.map(isAutomaticSequence)).toEqual([false, true, true, false]);
});
