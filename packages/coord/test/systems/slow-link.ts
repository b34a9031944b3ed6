// A server with an empty disk joins a large tree over a slow link while a client writes. Then the leader pauses for less
// than `syncLimit`.
//
//   npm run test:stress -- slow-link [--megabytes 500] [--megabytes-per-second 10]
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { type AddressInfo, connect as dial, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect } from "../../src/index.ts";
import { runScene } from "./scene.ts";
import { startThreeServers } from "./three-servers.ts";

const { values } = parseArgs({
  options: { megabytes: { type: "string", default: "500" }, "megabytes-per-second": { type: "string", default: "10" } },
});
const nodeBytes = 500_000;
const nodeCount = Math.ceil((Number(values.megabytes) * 1e6) / nodeBytes);
const bytesPerMs = Number(values["megabytes-per-second"]) * 1000;
let passedBytes = 0;

async function* throttled(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let freeMs = 0;
  for await (const chunk of chunks) {
    // Timers are late, so the link may make up for a few milliseconds.
    freeMs = Math.max(freeMs, performance.now() - 20) + chunk.length / bytesPerMs;
    if (freeMs > performance.now() + 1) await sleep(freeMs - performance.now());
    passedBytes += chunk.length;
    yield chunk;
  }
}

/** Returns a port that leads to another one, and limits the bandwidth of the responses. */
async function startRelay(port: number): Promise<number> {
  const relay = createServer((near) => {
    const far = dial(port, "127.0.0.1");
    const end = (): void => void (near.destroy(), far.destroy());
    pipeline(near, far).then(end, end);
    pipeline(far, throttled, near).then(end, end);
  });
  await once(relay.listen(0, "127.0.0.1").unref(), "listening");
  return (relay.address() as AddressInfo).port;
}

await runScene(async (scene) => {
  const servers = await startThreeServers(scene);
  const [first = "", second = "", third = ""] = servers.connectString.split(",");
  const serves = async (id: number): Promise<boolean> => (await servers.modeOf(id)) !== undefined;
  await scene.until("all servers serve", async () => (await serves(1)) && (await serves(2)));
  scene.kill("coord3");
  await scene.until("two servers continue", async () =>
    [await servers.modeOf(1), await servers.modeOf(2)].includes("leader"),
  );
  await using session = await connect(`${first},${second}`, { sessionTimeoutMs: 40_000 });
  for (let node = 0; node < nodeCount; node += 1) await session.create(`/n${node}`, randomBytes(nodeBytes));
  const epochNow = async (): Promise<bigint> => (await session.set("/", randomBytes(1000))).mzxid >> 32n;
  const epoch = await epochNow();

  rmSync(join(scene.directory, "coord3"), { recursive: true });
  const [one = 0, two = 0, own = 0] = servers.linkPorts;
  servers.start(3, [await startRelay(one), await startRelay(two), own]);
  const startedMs = performance.now();
  let writeCount = 0;
  await scene.until("the empty server joins", async () => {
    for (let left = 50; left > 0; left -= 1) if ((await epochNow()) === epoch) writeCount += 1;
    return (await servers.modeOf(3)) === "follower";
  });
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  console.log(`${Math.round(passedBytes / 1e6)} MB in ${seconds} s, beside ${writeCount} writes`);
  scene.check("the tree is sent once", passedBytes < 1.5 * nodeCount * nodeBytes);
  await using joined = await connect(third, { sessionTimeoutMs: 40_000 });
  await joined.sync();
  scene.check("it has all nodes", (await joined.children("/")).length === nodeCount + 1);

  const pausing = scene.pause((await servers.modeOf(1)) === "leader" ? "coord1" : "coord2", 5000);
  await joined.set("/", "during the pause");
  await pausing;
  scene.check("there was no election, also after a pause of the leader", (await epochNow()) === epoch);
});
