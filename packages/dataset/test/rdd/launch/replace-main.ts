// A driver on the installed packages. It kills one of its two containers, and waits for the replacement without calling `scale`.
import assert from "node:assert/strict";
import { startClusterExecutor, yarnLauncher, type ClusterTls, type YarnOptions } from "@tutti/runtime/cluster";

const { yarn, tls } = JSON.parse(process.env["SETTINGS"] ?? "") as { yarn: YarnOptions; tls: ClusterTls };
const listen = { host: "127.0.0.1", port: 0 };
const executor = await startClusterExecutor({ launch: yarnLauncher(yarn), workersMin: 2, listen, tls });
try {
  const describe = (): { name: string | undefined; pids: number[]; hour: number } => ({
    name: /container_\w+/.exec(process.execPath)?.[0],
    // The script of the container comes first, because it would restart its worker.
    pids: [process.ppid, process.pid],
    hour: new Date(0).getHours(),
  });
  const [killed, kept] = await Promise.all([executor.submit(describe), executor.submit(describe)]);
  const joined = new Promise((resolve) => executor.events.once("workerJoined", resolve));
  for (const pid of killed.pids) process.kill(pid, "SIGKILL");
  await joined;
  const after = await Promise.all([executor.submit(describe), executor.submit(describe)]);
  const added = after.filter(({ name }) => name !== killed.name && name !== kept.name);
  assert.deepEqual([executor.slotCount, added.map(({ hour }) => hour)], [2, [describe().hour]]);
  console.log(`${killed.name} was replaced by ${added[0]?.name}`);
} finally {
  await executor.close();
}
