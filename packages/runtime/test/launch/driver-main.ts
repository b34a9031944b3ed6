// Launches two workers with the options in `LAUNCHER`, says so, and waits until it is killed.
import { kubernetesLauncher, startClusterExecutor, type KubernetesOptions } from "../../src/cluster/index.ts";

const launch = kubernetesLauncher(JSON.parse(process.env["LAUNCHER"] ?? "") as KubernetesOptions);
await startClusterExecutor({ launch, workersMin: 2, listen: { host: "127.0.0.1", port: 0 } });
console.log("started");
