import { expect, test } from "vitest";
import { connect } from "../../src/index.ts";
import { createElection, createLock, startSchedule } from "../../src/recipes/index.ts";
import { startEnsemble, type EnsembleServer } from "../../src/server/index.ts";
import { startFaultProxy } from "../../src/testing/index.ts";
import { codeOf, reaches } from "./world.ts";

test("awaited calls reject on a read-only server, and their nodes go when a writable one returns", async () => {
  await using ensemble = await startEnsemble({ readOnlyMode: true });
  const [one, two, three] = ensemble.servers as [EnsembleServer, EnsembleServer, EnsembleServer];
  await using proxy = await startFaultProxy({ host: "127.0.0.1", port: Number(one.connectString.split(":").at(-1)) });
  const options = { allowReadOnly: true, backoffMs: 5, sessionTimeoutMs: 40_000 };
  await using direct = await connect(one.connectString, options);
  await using proxied = await connect(proxy.connectString, options);
  await direct.create("/lock");
  const lease = await createLock(direct, "/lock").acquire();

  // The second contender loses the response to its create, and reconnects only when the quorum is lost.
  proxied.events.once("state", () => proxy.refuse(true));
  proxy.cutBeforeAnswer();
  const acquiring = codeOf(createLock(proxied, "/lock").acquire({ timeoutMs: 20_000 }));
  await expect.poll(() => direct.children("/lock")).toHaveLength(2);
  await Promise.all([reaches(direct, "connectedReadOnly"), two.stop(), three.stop()]);
  proxy.refuse(false);

  const signal = AbortSignal.timeout(20_000);
  const running = codeOf(createElection(direct, "/leader").run(() => Promise.resolve(), { signal }));
  const codes = await Promise.all([acquiring, running, codeOf(lease.release())]);
  expect(codes).toEqual(["not-read-only", "not-read-only", "not-read-only"]);

  const tick = Promise.withResolvers<void>();
  const schedule = startSchedule(direct, "/schedule", { intervalMs: 50, run: () => tick.resolve() });
  await direct.exists("/");
  await two.restart();
  await tick.promise;
  await schedule.close();
  await expect.poll(() => direct.children("/lock")).toEqual([]);
});
