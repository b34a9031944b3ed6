// A service in a container: it sorts more rows than its memory budget, and closes everything on SIGTERM.
import { connect } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { createContext } from "@tutti/dataset";

const server = await startServer();
const session = await connect(server, { renew: true });
const tutti = createContext({ threads: 2, memoryBytesMax: 1000 });
console.log("process", process.pid);
const keys = tutti
  .range(0, 20_000)
  .map((x) => [x % 1000, x])
  .reduceByKey((a, b) => a + b)
  .sortByKey();

const work = setInterval(() => undefined, 1000);
process.once("SIGTERM", async () => {
  clearInterval(work);
  await session.close();
  await server.close();
  await tutti.close();
  console.log("closed");
});
console.log(await keys.count(), "keys");
