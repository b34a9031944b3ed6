import { createContext } from "@tutti/dataset";
import { createExecutor, type Executor } from "@tutti/runtime";
import { connectCluster, kubernetesLauncher, startClusterExecutor } from "@tutti/runtime/cluster";

/** Only the executor depends on where the program runs. */
async function openExecutor(): Promise<Executor> {
  const { TUTTI_COORD: coord, TUTTI_SECRET: secret = "", WORKER_IMAGE: image } = process.env;
  if (coord !== undefined) {
    const [, user = "", password = ""] = /^(.*?):(.*)$/.exec(process.env["TUTTI_COORD_SASL"] ?? "") ?? [];
    return await connectCluster(coord, { secret: Buffer.from(secret), coordOptions: { sasl: { user, password } } });
  }
  if (image === undefined) return createExecutor({ threads: 2 });
  const worker = {
    image,
    args: ["--slots", "2"],
    resources: { requests: { cpu: "2", memory: "4Gi" }, limits: { memory: "4Gi" } },
    securityContext: {
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
      seccompProfile: { type: "RuntimeDefault" },
    },
  };
  const launch = kubernetesLauncher({ podTemplate: { spec: { containers: [worker] } } });
  return await startClusterExecutor({ launch, workersMin: 2 });
}

const tutti = createContext({ executor: await openExecutor() });
const sums = await tutti
  .range(0, 1_000_000, { partitionCount: 8 })
  .map((number): [string, number] => [number % 2 === 0 ? "even" : "odd", number])
  .reduceByKey((a, b) => a + b)
  .collect();
for (const [kind, sum] of sums.toSorted(([a], [b]) => a.localeCompare(b))) console.log(`${kind}: ${sum}`);
await tutti.close();
