// Lets two workers of node:cluster listen with the options of the first argument, and prints what each has got.
import cluster from "node:cluster";
import { once } from "node:events";
import { createServer } from "node:net";
import { withWarningSink } from "@tutti/stdx";
import { listenOn } from "../src/sockets/index.ts";

if (cluster.isWorker) {
  const warnings: string[] = [];
  const listen = () => listenOn(createServer(), { host: "127.0.0.1", ...JSON.parse(process.argv[2]!) });
  const result = await withWarningSink(({ code }) => warnings.push(code), listen).then(
    ({ port }) => port,
    ({ code }: NodeJS.ErrnoException) => code,
  );
  process.send?.({ result, warnings });
} else {
  const first = await once(cluster.fork(), "message");
  const second = await once(cluster.fork(), "message");
  console.log(JSON.stringify([first[0], second[0]]));
  for (const worker of Object.values(cluster.workers ?? {})) worker?.process.kill();
}
