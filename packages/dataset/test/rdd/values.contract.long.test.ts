import { createExecutor } from "@tutti/runtime";
import { connectCluster } from "@tutti/runtime/cluster";
import { afterAll, describe } from "vitest";
import { startMembers, type MemberCluster } from "../../../runtime/test/cluster/member-processes.ts";
import { packageFolder } from "./on-workers.ts";
import { setup, testValuesContract } from "./values-contract.ts";

describe("in process", () => testValuesContract(() => createExecutor({ threads: 0 })));

describe("on a thread that spills", () =>
  testValuesContract(() => createExecutor({ threads: 1, memoryBytesMax: 64, setup })));

describe("on a standing cluster", () => {
  let cluster: MemberCluster;
  afterAll(() => cluster.close());
  testValuesContract(async () => {
    cluster = await startMembers({ masterCount: 1, workerCount: 1, cwd: packageFolder, sessionTimeoutMs: 30_000 });
    return await connectCluster(cluster.coord, { setup });
  });
});
