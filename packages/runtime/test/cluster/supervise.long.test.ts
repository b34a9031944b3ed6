import { makeCertificate } from "@tutti/testkit";
import { expect, test } from "vitest";
import { readArguments } from "../../src/cluster/cli/read-arguments.ts";
import { startClusterExecutor, startWorker, type ClusterWorker, type Launcher } from "../../src/cluster/index.ts";

test("a launched worker gets TLS and is replaced, until the scheduler keeps failing", async () => {
  let worker: ClusterWorker | undefined;
  let reason: string | undefined = undefined;
  const lose = async (): Promise<void> => {
    const lost = worker;
    worker = undefined;
    await lost?.close();
  };
  const launch: Launcher = {
    async start({ master, secret, tls }) {
      const options = {
        master,
        secret: Buffer.from(secret),
        tls: readArguments([], { TUTTI_TLS: tls }).tls!,
        slotCount: 1,
      };
      const scale = async (): Promise<void> => {
        if (reason === undefined) worker ??= await startWorker(options);
      };
      await scale();
      return {
        scale,
        close: lose,
        explain: () => Promise.resolve(reason === undefined ? undefined : { reason, isFinal: true }),
      };
    },
  };
  const { cert, key } = makeCertificate();
  await using executor = await startClusterExecutor({
    launch,
    listen: { host: "127.0.0.1", port: 0 },
    tls: { cert, key, ca: cert },
  });
  await lose();
  expect(await executor.submit(() => 7)).toBe(7);
  reason = "the queue was deleted";
  await lose();
  await expect(executor.submit(() => 7)).rejects.toThrow(/no-workers.*the queue was deleted/);
});
