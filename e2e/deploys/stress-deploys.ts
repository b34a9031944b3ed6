// Deploys and rolls back releases of Tutti and versions of a typed machine, under load and kills. Each round takes a new
// ensemble from the previous release to the third version. The release runs from its sources in the history:
//
//   npm run test:stress -- deploys [--minutes 10] [--seed 1] [--steps 6]
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { createTally, freePorts } from "@tutti/testkit";
import { createPrng } from "../../packages/stdx/src/prng.ts";
import { releaseSources } from "../installed/release-tree.ts";
import { previousRelease } from "../installed/releases.ts";
import { root } from "../../scripts/release/published-packages.mjs";
import { MemberProcess } from "./member-process.ts";
import { ShopClients } from "./shop-clients.ts";
import type { Code, Inspection, MemberSettings } from "./shop-member.ts";

const { values } = parseArgs({
  options: {
    minutes: { type: "string", default: "10" },
    seed: { type: "string", default: "1" },
    steps: { type: "string", default: "6" },
  },
});
const chance = createPrng(Number(values.seed));
const below = (bound: number): number => chance.nextBelow(bound);
const trees = { previous: releaseSources(previousRelease), current: root };
// Each start would otherwise strip the types of all sources again.
process.env["NODE_COMPILE_CACHE"] ??= path.join(trees.previous, "compile-cache");
const ids = [1, 2, 3] as const;
/** Much longer than an election on a busy machine. */
const patienceMs = 60_000;
const counts = {
  calls: 0,
  kills: 0,
  closes: 0,
  rollbacks: 0,
  refusals: 0,
  faultyDeploys: 0,
  switches: 0,
  longestWaitMs: 0,
};

class Round {
  readonly #members = new Map<number, MemberProcess>();
  readonly #clients = new ShopClients(() => [...this.#members.values()], below);
  readonly #shared: Pick<MemberSettings, "protocol" | "ports">;
  readonly #directory = mkdtempSync(path.join(tmpdir(), "tutti-deploys-"));

  constructor(shared: Pick<MemberSettings, "protocol" | "ports">) {
    this.#shared = shared;
  }

  async run(): Promise<void> {
    try {
      await Promise.all(ids.map((id) => this.#start(id, { release: "previous", version: 1 })));
      this.#clients.start();
      await this.#progress();
      // The third member holds the switch back, so the others may have any code.
      const mixed: readonly Code[] = [
        this.#codeOf(3),
        { release: "current", version: 1 },
        { release: "current", version: 2 },
      ];
      await this.#replace(1, { release: "current", version: 1 });
      await this.#disturb((id) => (id === 3 ? this.#codeOf(3) : (mixed[below(3)] as Code)));
      await this.#compare(1);
      for (const id of ids) await this.#replace(id, { release: "current", version: 1 });
      for (const version of [2, 3]) {
        await this.#disturb(() => ({ release: "current", version: below(3) === 0 ? version - 1 : version }));
        for (const id of ids)
          if (this.#codeOf(id).version < version) await this.#replace(id, { release: "current", version });
        await this.#until(`the switch to ${version}`, async () => (await this.#inspect(1))?.version === version);
        counts.switches += 1;
        await (version === 2 ? this.#deployFaulty() : this.#replace(1 + below(3), { release: "current", version: 2 }));
        await this.#compare(version);
      }
    } finally {
      this.#clients.failure ??= "the round has ended";
      counts.calls += this.#clients.acknowledgedCount;
      await Promise.all([...this.#members.values()].map((member) => member.end("kill")));
      rmSync(this.#directory, { recursive: true });
    }
  }

  #codeOf(id: number): Code {
    const { release, version } = (this.#members.get(id) as MemberProcess).settings;
    return { release, version };
  }

  async #start(id: number, code: Code): Promise<MemberProcess> {
    const entry = path.join(trees[code.release], "packages/consensus/src/index.ts");
    const member = new MemberProcess({
      ...this.#shared,
      ...code,
      id,
      entry,
      directory: path.join(this.#directory, String(id)),
    });
    this.#members.set(id, member);
    await member.started;
    return member;
  }

  async #end(id: number, how: "kill" | "close"): Promise<void> {
    counts[how === "kill" ? "kills" : "closes"] += 1;
    await this.#members.get(id)?.end(how);
  }

  async #disturb(nextCode: (id: number) => Code): Promise<void> {
    for (let step = 0; step < Number(values.steps); step += 1) {
      const id = 1 + below(3);
      if (below(6) > 0) await this.#replace(id, nextCode(id));
      else {
        await Promise.all(ids.map((one) => this.#end(one, "kill")));
        await Promise.all(ids.map((one) => this.#start(one, this.#codeOf(one))));
        await this.#progress();
      }
    }
  }

  /** Replaces one member. The other two must serve calls meanwhile. */
  async #replace(id: number, code: Code): Promise<void> {
    const before = this.#codeOf(id);
    const isRollback = code.version < before.version || (code.release === "previous" && before.release === "current");
    if (isRollback) counts.rollbacks += 1;
    await this.#end(id, below(2) === 0 ? "kill" : "close");
    await this.#progress();
    const member = await this.#start(id, code);
    const isSettled = async (): Promise<boolean> =>
      member.failure !== undefined || (await this.#inspect(id)) !== undefined;
    await this.#until(`the start of member ${id}`, isSettled, member);
    if (member.failure !== undefined) {
      assert.match(member.failure, /has switched to version/);
      assert(code.version < before.version, "only a rollback is refused");
      counts.refusals += 1;
      await this.#start(id, before);
    }
    await this.#progress();
  }

  /** A member whose rule has changed must stop, and work again after a rollback. */
  async #deployFaulty(): Promise<void> {
    const id = 1 + below(3);
    const code = this.#codeOf(id);
    await this.#end(id, "kill");
    await this.#progress();
    const member = await this.#start(id, { ...code, isFaulty: true });
    await this.#until("the stop of the faulty member", () => member.failure !== undefined, member);
    assert.match(member.failure ?? "", /sell at \S+ has another outcome/);
    counts.faultyDeploys += 1;
    await this.#start(id, code);
  }

  async #inspect(id: number): Promise<Inspection | undefined> {
    return (await this.#members.get(id)?.call({ kind: "inspect" }))?.result as Inspection | undefined;
  }

  async #compare(version: number): Promise<void> {
    let isPaused = false;
    void this.#clients.pause().then(() => (isPaused = true));
    await this.#until("the end of all calls", () => isPaused);
    const found: Inspection[] = [];
    for (const id of ids)
      await this.#until(
        `a read on member ${id}`,
        async () => (await this.#inspect(id).then((one) => one && found.push(one))) !== undefined,
      );
    for (const inspection of found) {
      assert.deepEqual(new Map(inspection.receipts), this.#clients.receipts, "the acknowledged results");
      assert.deepEqual([inspection.digest, inspection.version], [found[0]?.digest, version]);
    }
    this.#clients.start();
  }

  async #progress(): Promise<void> {
    const startMs = performance.now();
    const aim = this.#clients.acknowledgedCount + 50;
    await this.#until("acknowledged calls", () => this.#clients.acknowledgedCount >= aim);
    counts.longestWaitMs = Math.max(counts.longestWaitMs, Math.round(performance.now() - startMs));
  }

  /** Fails if a client has failed, or if another member than `mayStop` has stopped. */
  async #until(subject: string, isDone: () => boolean | Promise<boolean>, mayStop?: MemberProcess): Promise<void> {
    for (const endMs = performance.now() + patienceMs; ; await delay(20)) {
      if (this.#clients.failure !== undefined) throw this.#clients.failure;
      for (const member of this.#members.values())
        if (member !== mayStop)
          assert.equal(member.failure, undefined, `${JSON.stringify(member.settings)}: ${member.failure}`);
      if (await isDone()) return;
      assert(performance.now() < endMs, `waited ${patienceMs} ms for ${subject}`);
    }
  }
}

const tally = createTally();
const endMs = performance.now() + Number(values.minutes) * 60_000;
for (let round = 0; round === 0 || performance.now() < endMs; round += 1) {
  const protocol = (["zab", "paxos", "slotPaxos"] as const)[round % 3] ?? "zab";
  await tally.check(`round ${round + 1} with ${protocol}`, async () =>
    new Round({ protocol, ports: await freePorts(3) }).run(),
  );
  console.log(`round ${round + 1} with ${protocol}:`, JSON.stringify(counts));
}
process.exitCode = tally.finish();
