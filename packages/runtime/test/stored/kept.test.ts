import { readFileSync } from "node:fs";
import { connect } from "@tutti/coord";
import { createElection } from "@tutti/coord/recipes";
import { startServer } from "@tutti/coord/server";
import { expect, test } from "vitest";
import { openMasterLog } from "../../src/cluster/master/master-log.ts";

/** The data of each node of the log, by name. */
const nodes = JSON.parse(readFileSync(new URL("kept.json", import.meta.url), "utf8")) as Record<string, string>;

test("a log of masters of release 0.1.7 has the version of a cache, and its lost task", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  for (const [name, data] of Object.entries(nodes)) await session.create(`/log/${name}`, data, { parents: true });
  const lease = await createElection(session, "/masters", { id: "one" }).campaign();
  const { state } = await openMasterLog(session, "/log", lease);
  expect([...state.kept.values()]).toEqual([
    { kind: "kept", key: "orders", driver: "ann", tasks: ["j1.0.0.1-0", "", "j1.0.2.1-0"], version: "1" },
  ]);
});
