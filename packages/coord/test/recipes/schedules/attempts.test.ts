import { expect, test } from "vitest";
import { text } from "../../../src/index.ts";
import { type ScheduleOptions, startSchedule } from "../../../src/recipes/index.ts";
import { openScriptedWorld, stall } from "../../client/scripted-link.ts";
import { aborted } from "../world.ts";

const [start, first] = [0, 1000].map((timeMs) => new Date(timeMs).toISOString());
const oneTick: Omit<ScheduleOptions, "run"> = {
  next: (after) => new Date(after.getTime() < 1000 ? 1000 : 2 ** 50),
  interrupted: "repeat",
};

test.each([0, 1, 2])("close uses no attempt of a repeated tick, after %i earlier ones", async (count) => {
  const { session, settle } = await openScriptedWorld();
  await session.create("/s/last", `tick ${start}`, { parents: true });
  await session.create("/s/attempts", `${first} ${count}`);
  const events: unknown[] = [];
  const schedule = startSchedule(session, "/s", {
    ...oneTick,
    run: ({ signal }) => (events.push("start"), aborted(signal)),
    onError: (error) => events.push(error),
  });
  await settle();
  await schedule.close();
  const stored = [await session.getAs("/s/last", text), await session.getAs("/s/attempts", text)];
  expect([events, stored]).toEqual([["start"], [`tick ${start}`, `${first} ${count}`]]);
  expect(await session.exists("/s/running")).toBeUndefined();
});

test("runNow waits for a run of its instance that has lost its lock", async () => {
  const { session, other, settle, stateOf } = await openScriptedWorld();
  await session.create("/s/last", `tick ${start}`, { parents: true });
  let startCount = 0;
  const schedule = startSchedule(session, "/s", { ...oneTick, run: () => ((startCount += 1), stall()) });
  await settle();
  await other.delete(`/s/run/${(await other.children("/s/run"))[0]}`);
  expect([await stateOf(schedule.runNow()), startCount]).toEqual(["pending", 1]);
});
