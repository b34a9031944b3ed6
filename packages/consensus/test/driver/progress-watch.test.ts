import { expect, test } from "vitest";
import { LeaderRelief } from "../../src/driver/leader-relief.ts";
import { ProgressWatch } from "../../src/driver/machine/progress-watch.ts";
import { TurnLimit } from "../../src/driver/machine/turn-limit.ts";

const limits = { tickMs: 10, slowDiskMs: 30, machineStallMs: 100 };

function createWatch() {
  const reports: string[] = [];
  const parts = {
    activity: { started: 0, finished: 0 },
    runner: { pendingCall: undefined as object | undefined, pendingView: undefined as number | undefined },
    machine: { pendingWork: (): unknown => undefined },
    backlog: { lagMs: 0 },
    onDiskActive: () => reports.push("active"),
    onSlowDisk: (waitedMs: number) => reports.push(`disk ${waitedMs}`),
    onPaceChange: () => reports.push(watch.pace),
    warn: (message: string) => reports.push(message.replace(/;.*/, "")),
  };
  const watch: ProgressWatch = new ProgressWatch(parts as never, limits);
  const tick = (count: number): readonly string[] => {
    for (let left = count; left > 0; left -= 1) watch.tick();
    return reports.splice(0);
  };
  return { ...parts, watch, tick };
}

test("a silent disk is reported each time that its wait has doubled, and later counts as a stall", () => {
  const { activity, watch, tick } = createWatch();
  expect(tick(20)).toEqual([]);
  activity.started = 2;
  expect([tick(2), watch.delay]).toEqual([[], undefined]);
  expect([tick(1), watch.delay]).toEqual([["disk 30"], "the disk has not responded for 30 ms"]);
  expect([tick(6), watch.stall]).toEqual([["disk 60"], undefined]);
  expect([tick(1), watch.stall]).toEqual([[], "the disk has not responded for 100 ms"]);
  activity.finished = 1;
  expect([tick(3), watch.delay, tick(1)]).toEqual([["active"], undefined, ["disk 30"]]);
});

test.each(["apply", "its pending work"])("a machine that waits in %s is first slow, and then stuck", (name) => {
  const { runner, machine, watch, tick } = createWatch();
  if (name === "apply") runner.pendingCall = { name };
  else machine.pendingWork = () => 1;
  // A view cannot continue either, so it needs no warning of its own.
  runner.pendingView = 1;
  const problem = (ms: number): string => `the state machine has made no progress in ${name} for ${ms} ms`;
  expect([tick(1), tick(1), watch.delay]).toEqual([[], ["waiting"], problem(20)]);
  expect([tick(7), watch.stall, tick(1), watch.stall]).toEqual([[], undefined, [problem(100)], problem(100)]);
});

test("an old backlog lags, and a silent view warns unless the disk is its cause", () => {
  const { activity, backlog, runner, watch, tick } = createWatch();
  backlog.lagMs = 19;
  expect(tick(1)).toEqual([]);
  backlog.lagMs = 20;
  expect([tick(1), watch.delay, watch.stall]).toEqual([["lagging"], expect.stringContaining("lags 20 ms"), undefined]);
  runner.pendingView = 1;
  expect([tick(9), tick(1)]).toEqual([[], [expect.stringMatching(/^the view .* 100 ms$/)]]);
  activity.started = 1;
  expect(tick(10)).toEqual(["disk 30", "disk 60"]);
});

const paces = { quick: { isSlow: false }, moving: { isSlow: true, isMoving: true }, stuck: { isSlow: true } };

test.each<[own: string, lagMs: number, isNew: boolean, peer: keyof typeof paces, tick: number, atOnce: boolean]>([
  ["stuck", 0, false, "quick", 1, true],
  ["stuck", 0, false, "moving", 10, true],
  ["stuck", 0, false, "stuck", 0, false],
  ["lagging", 100, false, "quick", 2, true],
  ["lagging", 99, false, "quick", 0, true],
  ["lagging", 20, true, "quick", 2, true],
  ["lagging", 19, true, "quick", 0, true],
  ["lagging", 100, false, "moving", 0, true],
  ["quick", 100, false, "quick", 0, true],
])("a %s leader with a lag of %i ms (new: %s) hands over to a %s member at tick %i, where 0 is never", (...row) => {
  const [own, lagMs, isBeforeLeaderChange, peer, tick, atOnce] = row;
  const parts = {
    progress: { pace: own === "stuck" ? "waiting" : own, isMachineStuck: own === "stuck" },
    backlog: { lagMs, isBeforeLeaderChange },
    followers: () => [{ id: 2, voting: true, isInStep: true }],
    greetings: () => new Map([[2, paces[peer]]]),
  };
  const relief = new LeaderRelief(parts as never, limits);
  const successors = Array.from({ length: 12 }, () => relief.tick());
  expect([successors.indexOf(2) + 1, relief.chooseAtOnce() === 2]).toEqual([tick, atOnce]);
});

test.each([
  [10, 5, 5],
  [1, 50, 50],
  [0.0625, 807, 103],
])("calls of %d ms keep the event loop for %i calls, and read the clock %i times", (callMs, callCount, lookCount) => {
  const seen = { nowMs: 1000, callCount: 0, lookCount: 0 };
  const limit = new TurnLimit(() => ((seen.lookCount += 1), seen.nowMs));
  limit.restart(seen.nowMs);
  for (; seen.callCount < 1000 && limit.admit(); seen.callCount += 1) seen.nowMs += callMs;
  expect(seen).toMatchObject({ callCount, lookCount });
});
