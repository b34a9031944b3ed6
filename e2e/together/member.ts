// One member of the ledger's service: node member.ts ID VERSION DIRECTORY ADDRESS…
import { once } from "node:events";
import { startReplica } from "../../packages/consensus/src/index.ts";
import { defineLedger } from "./ledger.ts";
import { serveJson } from "./serve-json.ts";
import { measureUsage } from "./usage.ts";

const [id, version, dataDir = "", ...addresses] = process.argv.slice(2);
const member = await startReplica({
  id: Number(id),
  servers: new Map(addresses.map((address, index) => [index + 1, address])),
  machine: defineLedger(Number(version)),
  dataDir,
  // The log and the changes reach these limits early, so that later growth is a leak.
  snapshotEntries: 1000,
  changeBytesMax: 1024 * 1024,
});
const stopping = once(process, "SIGTERM");
console.log(await serveJson({ "/health": () => member.checkHealth().isHealthy, "/usage": () => [measureUsage()] }));

await Promise.race([stopping, member.stopped.then((error) => error && Promise.reject(error))]);
await member.close();
