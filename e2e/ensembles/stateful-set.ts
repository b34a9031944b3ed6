import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { eventually, type Machine, type MachineCommand } from "@tutti/testkit";
import type { ServerKind } from "./server-processes.ts";

const readyMsMax = 120_000;
/** The variables that the manifests take from their Secret. */
const logins = "TUTTI_COORD_SASL=tutti:example LOGIN=tutti:example";

/** Plays the controller, the kubelet and the DNS for a shipped manifest, with one machine for each pod. */
export class StatefulSet {
  readonly #kind: ServerKind;
  readonly #machines: readonly Machine[];
  readonly #script: string;
  readonly #probe: string;
  readonly #pods = new Map<Machine, MachineCommand>();
  #size = 0;

  constructor(kind: ServerKind, machines: readonly Machine[]) {
    this.#kind = kind;
    this.#machines = machines;
    const manifest = readFileSync(
      path.resolve(import.meta.dirname, `../../examples/deploy/kubernetes/${kind}.yaml`),
      "utf8",
    );
    const find = (pattern: RegExp): RegExpExecArray =>
      pattern.exec(manifest) ?? assert.fail(`${kind}.yaml lacks ${pattern}`);
    assert.equal(find(/replicas: (\d+)/)[1], find(/name: REPLICAS, value: "(\d+)"/)[1]);
    const [, script = ""] = find(/args:\n +- \|\n((?: {14}.*\n)+)/);
    this.#script = script.replaceAll(/^ {14}/gm, "");
    const [, command, page, port] = find(
      /readinessProbe:[\s{]+(?:exec: { command: \[(.*)\]|httpGet: { path: (\S+), port: (\d+))/,
    );
    this.#probe =
      command?.replaceAll(",", "") ??
      `node -e 'fetch("http://127.0.0.1:${port}${page}").then(({ ok }) => process.exit(ok ? 0 : 1))'`;
    for (const machine of machines) {
      mkdirSync(machine.pathOf("/secret"), { recursive: true });
      writeFileSync(machine.pathOf("/secret/secret"), "the secret of the links", { mode: 0o440 });
      this.loseVolume(machine);
    }
  }

  loseVolume(machine: Machine): void {
    rmSync(machine.pathOf("/data"), { recursive: true, force: true });
    mkdirSync(machine.pathOf("/data/lost+found"), { recursive: true });
  }

  /** Removes and adds pods. Then it replaces the old ones, each only while all are ready. `beforeUpdate` runs between the two. */
  async scale(size: number, beforeUpdate?: () => Promise<void>): Promise<void> {
    const old = this.#machines.slice(0, Math.min(size, this.#size));
    for (const machine of this.#machines.slice(size, this.#size)) await this.#stop(machine);
    this.#size = size;
    await Promise.all(this.#machines.slice(old.length, size).map((machine) => this.#start(machine)));
    await this.#untilReady();
    await beforeUpdate?.();
    for (const machine of old.toReversed()) {
      await this.#stop(machine);
      await this.#start(machine);
      await this.#untilReady();
    }
  }

  /** Runs a command of the runbooks in the last pod, with the arguments of its server. */
  run(command: string): MachineCommand {
    return this.#exec(this.#machines[this.#size - 1] as Machine, this.#script.replace(" serve ", ` ${command} `));
  }

  #nameOf(machine: Machine): string {
    return `tutti-${this.#kind}-${this.#machines.indexOf(machine)}`;
  }

  #exec(machine: Machine, script: string): MachineCommand {
    const variables = `HOSTNAME=${this.#nameOf(machine)} NAMESPACE=shop REPLICAS=${this.#size} ${logins}`;
    return machine.start(`${variables} exec bash -c '${script.replaceAll("'", String.raw`'\''`)}'`);
  }

  /** The name of a pod resolves only once its server runs. */
  async #start(machine: Machine): Promise<void> {
    const pod = this.#exec(machine, this.#script);
    await eventually(() => assert.notEqual(pod.output(), ""), readyMsMax);
    this.#pods.set(machine, pod);
    this.#publishNames();
  }

  async #stop(machine: Machine): Promise<void> {
    const pod = this.#pods.get(machine) as MachineCommand;
    process.kill(pod.pid, "SIGTERM");
    assert.equal(await pod.ended, 0, pod.output());
    this.#pods.delete(machine);
    this.#publishNames();
  }

  #publishNames(): void {
    const lines = Array.from(this.#pods.keys(), (machine) => {
      const name = `${this.#nameOf(machine)}.tutti-${this.#kind}`;
      return `${machine.address} ${name} ${name}.shop.svc\n`;
    });
    for (const machine of this.#machines)
      writeFileSync(machine.pathOf("/etc/hosts"), `127.0.0.1 localhost\n${lines.join("")}`);
  }

  async #untilReady(): Promise<void> {
    for (const [machine, pod] of this.#pods)
      await eventually(
        async () =>
          assert.equal(
            await machine.start(`${logins} ${this.#probe}`).ended,
            0,
            `${this.#nameOf(machine)} is not ready:\n${pod.output().slice(-2000)}`,
          ),
        readyMsMax,
      );
  }
}
