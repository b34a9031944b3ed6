import { expect, test } from "vitest";
import type { LoggedConfiguration } from "../../src/core/configuration.ts";
import { MemberTracker } from "../../src/driver/member-tracker.ts";

function at(position: number, voters: number[], more: Partial<LoggedConfiguration> = {}): LoggedConfiguration {
  return { voters, observers: [], outgoing: undefined, position: BigInt(position), ...more };
}

function change(tracker: MemberTracker, configuration: LoggedConfiguration): void {
  tracker.log(configuration);
  tracker.apply(configuration);
}

test("a member keeps its links until its removal is applied, and later only if it may be added", () => {
  const tracker = new MemberTracker(1, at(0, [1, 2]));
  const without = at(5, [3]);
  expect([tracker.log(without), tracker.log(without)]).toEqual([true, false]);
  expect([tracker.peers(), tracker.isOutside]).toEqual([[3, 2], false]);
  tracker.apply(without);
  expect([tracker.peers(), tracker.isOutside, tracker.peers({ mayReturn: true })]).toEqual([[], true, [3, 2]]);
  tracker.wasMember = false;
  expect(tracker.peers()).toEqual([3, 2]);
  for (const more of [{ observers: [1] }, { outgoing: [1] }]) {
    change(tracker, at(6, [3], more));
    expect([tracker.peers(), tracker.isOutside]).toEqual([[3], false]);
  }
});

test("the members before a transaction keep their links for a second after its change is complete", () => {
  const tracker = new MemberTracker(1, at(0, [1, 2]));
  expect(tracker.tick(1000)).toBe(false);
  tracker.linger();
  change(tracker, at(5, [1], { outgoing: [1, 2] }));
  expect(tracker.tick(1000)).toBe(false);
  change(tracker, at(6, [1]));
  expect([tracker.tick(999), tracker.peers(), tracker.tick(1), tracker.peers()]).toEqual([false, [2], true, []]);
});

test("each change is reported once, but not the entry that stores the initial members", () => {
  const tracker = new MemberTracker(1, at(0, [1, 2]));
  expect(tracker.ofSnapshot).toEqual({});
  tracker.apply(at(1, [1, 2]), true);
  tracker.apply(at(2, [1, 3]), true);
  tracker.apply(at(3, [1, 3]));
  expect([tracker.takeUnreported(), tracker.takeUnreported()]).toEqual([[at(2, [1, 3]), at(3, [1, 3])], []]);
  expect(tracker.ofSnapshot).toEqual({ configuration: at(3, [1, 3]) });
});

test("a caller waits until its change or a later one is complete, also by a snapshot", () => {
  const tracker = new MemberTracker(1, at(0, [1]));
  const ended = new Set<number>();
  const wait = (position: number): (() => void) => tracker.whenComplete(BigInt(position), () => ended.add(position));
  for (const position of [5, 6, 7]) wait(position);
  wait(4)();
  tracker.apply(at(5, [2], { outgoing: [1] }));
  expect([...ended]).toEqual([]);
  tracker.load({ position: 9n, chunks: [], configuration: at(6, [2]) });
  wait(3);
  expect([...ended]).toEqual([5, 6, 3]);
});
