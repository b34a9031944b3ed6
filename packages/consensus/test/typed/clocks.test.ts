import { expect, test } from "vitest";
import {
  commandTimeMs,
  createBackup,
  createMemoryDisk,
  defineMachine,
  processClock,
  seedTypedStorage,
} from "../../src/index.ts";
import { Ensemble, until } from "./ensemble.ts";
import { MemberClocks } from "../../src/typed/member-clocks.ts";

const dayMs = 86_400_000;
const machine = defineMachine({
  initial: { count: 0 },
  commands: { next: (state) => (state.count += 1), time: () => commandTimeMs() },
});

test("a logged time in the future warns once, and restartTimeMs sets it back with the keys", async () => {
  let nowMs = 400 * dayMs;
  const ensemble = new Ensemble(1, { clock: { ...processClock, nowMs: () => nowMs } });
  const replica = await ensemble.deploy(1, machine);
  await replica.withOptions({ idempotencyKey: "a" }).next();
  nowMs = dayMs;
  await until(() => expect(replica.warnings).not.toEqual([]));
  const backup = await createBackup(replica);
  expect(replica.warnings).toEqual([expect.stringMatching(/574560 minutes ahead.*restartTimeMs/)]);

  const storage = createMemoryDisk();
  await seedTypedStorage({ id: 1, storage, machine, backup, restartTimeMs: nowMs });
  const restored = await ensemble.deploy(1, machine, { storage });
  const keyed = restored.withOptions({ idempotencyKey: "a" });
  expect([await restored.commands.time(), await keyed.next()]).toEqual([dayMs, 1]);
  nowMs += dayMs;
  expect([await keyed.next(), restored.warnings]).toEqual([2, []]);
});

test.each([2, -2])("a leader whose clock jumps by %i days stamps its quorum's time, and hands over", async (days) => {
  const skewMs = new Map<number, number>();
  let skippedMs = 0;
  const ensemble = new Ensemble(3);
  const all = await Promise.all(
    [1, 2, 3].map((id) => {
      const nowMs = (): number => Date.now() + skippedMs + (skewMs.get(id) ?? 0);
      const monotonicMs = (): number => performance.now() + skippedMs;
      return ensemble.deploy(id, machine, { clock: { ...processClock, nowMs, monotonicMs } });
    }),
  );
  await Promise.all(all.map((replica) => replica.read(() => undefined)));
  const leader = all.find((replica) => replica.status().role === "leading")!;
  const { id } = leader.status();
  skewMs.set(id, days * dayMs);
  const keyed = leader.withOptions({ idempotencyKey: "a" });
  expect(Math.abs((await leader.commands.time()) - Date.now())).toBeLessThan(300_000);
  expect(await keyed.next()).toBe(1);
  await until(() => {
    skippedMs += 100;
    expect(leader.status().leader ?? id).not.toBe(id);
  });
  expect([await keyed.next(), leader.warnings]).toEqual([
    1,
    [expect.stringMatching(days > 0 ? /2880 minutes ahead/ : /2880 minutes behind/)],
  ]);
});

test.each<[voterCount: number, hoursOfOthers: (number | undefined)[], hoursOfStamp: number]>([
  [1, [], 0],
  [2, [-1], -1],
  [2, [1], 0],
  [3, [-1], -1],
  [3, [1], 0],
  [3, [-2, -1], -1],
  [3, [2, 1], 1],
  [3, [-1, 1], 0],
  [3, [-1, undefined], 0],
  [3, [0.05, 0.05], 0],
  [3, [-0.05, -0.05], 0],
  [5, [0, -1, -1, -1], -1],
  [5, [0, 0, -1, -1], 0],
])("a leader of %i voters, whose clocks differ by %j hours, stamps its time plus %i hours", (count, others, hours) => {
  const hourMs = 3_600_000;
  const clocks = new MemberClocks();
  const greetings = others.map((skew) => ({ timeMs: skew === undefined ? undefined : dayMs + skew * hourMs }));
  for (const greeting of greetings) clocks.receive(greeting, 10);
  for (const greeting of greetings) clocks.receive(greeting, 15);
  clocks.setVoters(count, new Map(greetings.entries()));
  expect(clocks.correct(dayMs + 10, 20)).toBe(dayMs + 10 + hours * hourMs);
});
