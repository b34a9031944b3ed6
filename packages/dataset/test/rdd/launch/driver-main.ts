// Launches a worker with the options in `LAUNCHER`, says so, and waits until it is killed.
import { startClusterExecutor, yarnLauncher, type YarnOptions } from "@tutti/runtime/cluster";

const launch = yarnLauncher(JSON.parse(process.env["LAUNCHER"] ?? "") as YarnOptions);
await startClusterExecutor({ launch, listen: { host: "127.0.0.1", port: 0 } });
console.log("started");
