// The nodes that a killed consumer and a killed schedule of release 0.2.0 leave. They are stored formats, so never
// change them.
import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { createDelayQueue, createQueue, startSchedule } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";

test("an item whose two consumers have died is in its third attempt", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  const mark = "0b7e1c52-6f0d-4a55-9d0e-3c1f6a2b8e47";
  await session.create("/mail/entries/entry-100-0000000000", "ada", { parents: true });
  await session.create("/mail/taken/entry-100-0000000000-claims", `2 ${mark}`, { parents: true });
  expect(await createQueue(session, "/mail", { codec: text }).take()).toMatchObject({ data: "ada", attempt: 3 });
});

test("a schedule reports the run that its last instance did not finish", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  await session.create("/report/last", "tick 2026-01-01T02:00:00.000Z", { parents: true });
  await session.create("/report/running");
  const interrupted = Promise.withResolvers<Date>();
  await using _schedule = startSchedule(session, "/report", {
    intervalMs: 86_400_000,
    run: () => undefined,
    onError: (_, { time }) => interrupted.resolve(time),
  });
  expect(await interrupted.promise).toEqual(new Date("2026-01-01T02:00Z"));
});

test("a directory of release 0.2.0 keeps lost claims, failed and delayed items, and an interrupted tick", async () => {
  const stored = await unpackStored(new URL("0.2.0.json", import.meta.url));
  onTestFinished(() => rm(stored, { recursive: true }));
  await using server = await startServer({ dataDir: path.join(stored, "coord") });
  await using session = await connect(server);
  const claims = createQueue(session, "/claims", { codec: text });
  expect(await claims.take()).toMatchObject({ data: "claimed", attempt: 2 });
  expect(await claims.take()).toMatchObject({ data: "waiting", attempt: 1 });
  expect(await createDelayQueue(session, "/later", { codec: text }).take()).toMatchObject({ data: "due", attempt: 1 });
  expect(await createQueue(session, "/jobs", { codec: text }).take()).toMatchObject({ data: "failed" });
  const repeated = Promise.withResolvers<Date>();
  await using _schedule = startSchedule(session, "/export", {
    intervalMs: 1000,
    missed: "all",
    interrupted: "repeat",
    run: ({ time }) => repeated.resolve(time),
    onError: () => undefined,
  });
  expect(await repeated.promise).toEqual(new Date(1_799_511_897_000));
});
