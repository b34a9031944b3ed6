import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { eventually, type SmallDisk } from "@tutti/testkit";
import { openTopics } from "../../packages/topics/src/index.ts";
import { valuesOf } from "../../packages/topics/test/read-all.ts";
import type { Customers } from "./customers.ts";
import { streamingInstance, type Instance, type Shop } from "./shop-processes.ts";

export interface Scene {
  readonly customers: Customers;
  readonly lakeDisk: SmallDisk;
  readonly shop: Shop;
  readonly victim: Instance;
  readonly disk: SmallDisk;
  /** How long a fault lasts after it has become visible. */
  readonly holdMs: number;
}

const witnessOf = ({ shop, victim }: Scene): Instance => shop.instances.find((one) => one !== victim) as Instance;

/** Waits until the metrics of another instance count the victim as missing. */
async function untilMissed(scene: Scene): Promise<void> {
  const witness = witnessOf(scene);
  await eventually(
    async () => assert.match(await witness.read("/metrics"), /^tutti_topics_members_in_sync 2$/m),
    60_000,
  );
}

async function whileKilled(scene: Scene, meanwhile?: () => void): Promise<void> {
  const { log } = witnessOf(scene);
  const from = log.length;
  await scene.victim.stop("SIGKILL");
  await untilMissed(scene);
  await sleep(scene.holdMs);
  const count = log.slice(from).filter((line) => line.includes("link to server")).length;
  assert.ok(count > 0 && count < 6, `the log of another instance has ${count} lines about links`);
  meanwhile?.();
  scene.victim.start();
}

/** Each fault checks that the logs or the metrics show it, and ends it. */
export const faults: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  kill: (scene) => whileKilled(scene),
  replace: (scene) => whileKilled(scene, () => rmSync(scene.disk.directory, { recursive: true })),
  async pause(scene) {
    scene.victim.signal("SIGSTOP");
    await untilMissed(scene);
    await sleep(scene.holdMs);
    scene.victim.signal("SIGCONT");
  },
  /** The instance with the streams continues after another one has taken them over. */
  async depose({ shop, holdMs }) {
    const leader = await streamingInstance(shop);
    const from = leader.log.length;
    leader.signal("SIGSTOP");
    await streamingInstance({ instances: shop.instances.filter((one) => one !== leader) });
    await sleep(holdMs / 3);
    leader.signal("SIGCONT");
    await eventually(() => assert.match(leader.log.slice(from).join("\n"), /expired/));
  },
  async "fill-lake"({ shop: { instances }, lakeDisk }) {
    const from = instances.map(({ log }) => log.length);
    await eventually(async () => {
      // A vacuum frees space.
      lakeDisk.fill();
      assert.match((await Promise.all(instances.map((one) => one.read("/health")))).join(), /keep failing/);
    });
    assert.match(instances.flatMap(({ log }, index) => log.slice(from[index])).join(), /no space/i);
    lakeDisk.free();
  },
  async restart({ shop }) {
    for (const instance of shop.instances) {
      const from = instance.log.length;
      await instance.stop("SIGTERM");
      instance.start();
      await instance.untilHealthy();
      assert.match(instance.log.slice(from).join("\n"), /stopped/);
    }
  },
  async fill({ victim, disk, holdMs }) {
    const from = victim.log.length;
    const crashCount = victim.crashCount;
    disk.fill();
    await eventually(() => assert.match(victim.log.slice(from).join("\n"), /disk .*full|no space|bytes free/i), 60_000);
    await sleep(holdMs);
    disk.free();
    await victim.untilHealthy();
    // A member of coord stops if it cannot write.
    victim.crashCount = crashCount;
  },
  async backup({ shop: { project, brokers }, customers: { orders } }) {
    const cwd = mkdtempSync(path.join(project.folder, "backup-"));
    const command = path.join(project.folder, "node_modules/.bin/tutti-topics");
    await promisify(execFile)(command, ["backup", "backup", "--bootstrap-server", brokers], { cwd });
    await promisify(execFile)(command, ["restore", "backup", "--directory", "restored"], { cwd });
    const restored = await openTopics({ directory: path.join(cwd, "restored") });
    const values = new Set(await valuesOf(await restored.openTopic("orders")));
    await restored.close();
    rmSync(cwd, { recursive: true });
    assert.deepEqual(
      orders.filter((order) => !values.has(JSON.stringify(order))),
      [],
    );
  },
  async disconnect({ victim }) {
    const canceled = async (): Promise<number> =>
      Number(/^tutti_quer.*canceled.* (\d+)$/m.exec(await victim.read("/metrics"))?.[1] ?? 0);
    const before = await canceled();
    await eventually(async () => {
      const leave = (index: number): Promise<unknown> =>
        fetch(victim.url + (index % 2 === 0 ? "/sales" : "/report.xlsx"), { signal: AbortSignal.timeout(5 * index) });
      await Promise.allSettled(Array.from({ length: 40 }, (_, index) => leave(index)));
      assert.ok((await canceled()) > before, "the metrics count no canceled query");
    }, 30_000);
  },
};
