import { expect, test } from "vitest";
import { connect, text } from "../../src/index.ts";
import { joinPartitions } from "../../src/recipes/index.ts";
import { startServer } from "../../src/server/index.ts";

/** The data of a member with the list `["us", "eu", "asia"]`. It is a stored format, so never change it. */
const stored =
  "sha256:d6438fb1e2c6f0ca249cab19b680c9c5e3dbde862526cc3fb54dedb27f8ecab4:5e9d912721123e5ee102fcbb9945a12ed05fcfe1cb0faef6174e86c8d7cfe30c";

test("a member of joinPartitions writes the hashes of release 0.1.7, and sorts its list beside one with another order", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  const writer = await joinPartitions(session, "/written", { id: "ann", partitions: ["us", "eu", "asia"] });
  expect(await session.getAs("/written/members/ann", text)).toBe(stored);
  await session.create("/read/members/bob", stored, { mode: "ephemeral", parents: true });
  await session.create("/read/members/cay", stored, { mode: "ephemeral" });
  const reader = await joinPartitions(session, "/read", { id: "ann", partitions: ["eu", "us", "asia"] });
  await expect.poll(() => [...reader.owned().keys()], { interval: 2 }).toEqual(["asia"]);
  await Promise.all([writer.close(), reader.close()]);
});
