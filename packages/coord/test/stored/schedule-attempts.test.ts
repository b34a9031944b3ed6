// The nodes that two killed instances of a schedule with `interrupted: "repeat"` leave. They are a stored format, so
// never change them.
import { expect, test } from "vitest";
import { connect } from "../../src/index.ts";
import { startSchedule } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";

test("a tick whose two instances have died gets one more attempt", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await session.create("/export/last", "tick 2026-01-01T01:00:00.000Z", { parents: true });
  await session.create("/export/attempts", "2026-01-01T02:00:00.000Z 2");
  const hours: number[] = [];
  const schedule = startSchedule(session, "/export", {
    next: (after) => (after.getUTCHours() < 3 ? new Date(after.getTime() + 3_600_000) : undefined),
    missed: "all",
    interrupted: "repeat",
    run: ({ time }) => {
      if (hours.push(time.getUTCHours()) === 1) throw new Error("still bad");
    },
    onError: () => undefined,
  });
  await schedule.stopped;
  expect([hours, await session.exists("/export/attempts")]).toEqual([[2, 3], undefined]);
});
