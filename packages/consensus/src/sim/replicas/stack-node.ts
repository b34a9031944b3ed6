import { assert, detailOf, isError } from "@tutti/stdx";
import type { LoggedConfiguration, Members } from "../../core/configuration.ts";
import type { Entry } from "../../core/entry.ts";
import type { ReplicaMessage } from "../../core/messages.ts";
import type { CoreStatus } from "../../core/replica-core.ts";
import type { ZabOptions } from "../../core/zab/zab-options.ts";
import { formatZxid, type Zxid } from "../../core/zxid.ts";
import { ConsensusError } from "../../consensus-error.ts";
import type { Companion } from "../../driver/machine/companion.ts";
import type { AsyncMachine, Machine } from "../../driver/machine/machine.ts";
import { openReplica } from "../../driver/open-replica.ts";
import type { Protocol } from "../../driver/protocol.ts";
import type { Replica } from "../../driver/replica.ts";
import { TypedCompanion } from "../../typed/typed-companion.ts";
import type { Checker } from "../checker.ts";
import type { PlantedFault } from "../faults/faults.ts";
import { type MemberMachine, withForm } from "./machine-forms.ts";
import type { DiskImage } from "../record-disk.ts";
import { nameOf } from "../request-name.ts";
import type { SimProcess } from "../sim-process.ts";
import { SimVictim, type VictimOptions } from "../faults/sim-victim.ts";
import type { StackWorkload } from "./stack-workload.ts";
import type { Trace } from "../trace.ts";
import { type Ballast, withBallast } from "./with-ballast.ts";
import { createWitness, type Digests, encodeRequest, type Witness } from "./witness.ts";
import { reportingRecords } from "./sim-protocols.ts";
import { isOutOfFiles } from "../../log/is-shortage.ts";

/** Settings that may differ between the members of an ensemble. */
export interface OwnSettings {
  readonly snapshotEntries?: number;
  readonly segmentBytes?: number;
  readonly limits: Partial<ZabOptions>;
}

/** Settings with which all replicas of a run begin. */
export interface StackShape {
  readonly members: Members;
  readonly protocolWith: (limits: Partial<ZabOptions>) => Protocol;
  readonly tickMs: number;
  readonly snapshotEntries: number;
  readonly segmentBytes: number;
  readonly plant?: PlantedFault;
  readonly ballast?: Ballast;
  readonly machineStallMs?: number;
}

export interface StackNodeOptions<M extends Machine> extends VictimOptions {
  readonly shape: StackShape;
  readonly workload: StackWorkload<M>;
  /** undefined: the replica gets the synchronous machine of the workload. */
  readonly machine: MemberMachine | undefined;
  readonly checker: Checker;
  readonly digests: Digests;
  readonly trace: Trace;
  /** True if the node is an initial member, or there is an ensemble that it can join. */
  readonly mayStart: () => boolean;
  readonly onApply: (entry: Entry, answer: Uint8Array) => void;
}

/** The parts of a running process. */
export interface Running<M extends Machine> {
  readonly process: SimProcess;
  readonly replica: Replica;
  readonly machine: M;
  readonly witness: Witness;
}

/** A real replica on a simulated machine. It is started again when it stops. */
export class StackNode<M extends Machine> extends SimVictim {
  /** Requests made at this node that have not ended. */
  readonly open: Set<string> = new Set<string>();
  readonly counts: { stops: number; repairs: number; restarts: number } = { stops: 0, repairs: 0, restarts: 0 };
  /** The index of its code in the `versions` of the workload. */
  versionIndex = 0;
  readonly #options: StackNodeOptions<M>;
  #running: Running<M> | undefined;
  #hasPrimaryOrder: boolean | undefined;
  #failuresBefore = 0;
  #damagesBefore = 0;
  #ownSettings: OwnSettings = { limits: {} };
  /** Newest configuration in its log, as last seen. */
  #configuration: LoggedConfiguration | undefined;
  /** End of its durable log, as last seen. */
  #durable: Zxid = 0n;

  constructor(options: StackNodeOptions<M>) {
    super(options);
    this.#options = options;
  }

  get running(): Running<M> | undefined {
    return this.#running?.process.isAlive === true ? this.#running : undefined;
  }

  get machine(): MemberMachine | undefined {
    return this.#options.machine;
  }

  get hasPrimaryOrder(): boolean {
    return (this.#hasPrimaryOrder ??= this.#options.shape.protocolWith({}).capabilities.primaryOrder);
  }

  get snapshotEntries(): number {
    return this.#ownSettings.snapshotEntries ?? this.#options.shape.snapshotEntries;
  }

  override get status(): CoreStatus | undefined {
    return this.running?.replica.status();
  }

  override start(): void {
    if (this.#options.mayStart()) super.start();
  }

  /** Replaces the code, and restarts the process if it runs. `closes`: true ends it with `close`, false with a kill. */
  deploy(versionIndex: number, { closes }: { readonly closes: boolean }): void {
    this.versionIndex = versionIndex;
    const { running } = this;
    const restart = (): void => {
      if (running?.process.isAlive === false || !this.isUp) return;
      this.end("kill");
      this.start();
    };
    if (closes && running !== undefined) running.replica.close().then(restart, restart);
    else restart();
  }

  /** Closes the replica, which must end all its calls, and starts it again. Returns false if it does not run. */
  restart(settings: OwnSettings): boolean {
    if (this.running === undefined) return false;
    const { process, replica } = this.running;
    this.#ownSettings = settings;
    this.counts.restarts += 1;
    const closeAndStart = async (): Promise<void> => {
      this.#running = undefined;
      await replica.close().catch((thrown: unknown) => {
        if (this.host.failureCount === this.#failuresBefore && !isOutOfFiles(thrown)) throw thrown;
      });
      if (!process.isAlive) return;
      assert(this.open.size === 0, `the close of replica ${this.id} ends its calls`);
      this.crash();
      this.start();
    };
    process.turn(() => void closeAndStart().catch((thrown: unknown) => this.#options.world.fail(thrown)));
    return true;
  }

  /** The program of the process, run by the world. */
  async main(process: SimProcess): Promise<void> {
    const { checker, shape, workload, world, digests, onApply } = this.#options;
    this.open.clear();
    this.#running = undefined;
    this.#failuresBefore = this.host.failureCount;
    this.#damagesBefore = this.damageCount;
    checker.started(this.id, 0n);
    const machine = workload.versions?.[this.versionIndex]?.() ?? workload.machine(this.id);
    const isAlive = (): boolean => process.isAlive;
    const witness = createWitness({
      node: this.id,
      inner: shape.plant?.machine?.(machine, this.id) ?? machine,
      checker,
      digests,
      digest: workload.digest === undefined ? undefined : () => workload.digest?.(machine) ?? "",
      isAlive,
      fail: (error) => world.fail(error),
      onApply: (entry, answer) => {
        this.#trace("apply", () => `${formatZxid(entry.zxid)} ${nameOf(entry)}`, entry.sequence);
        workload.invariant?.(machine);
        onApply(entry, answer);
      },
    });
    const { storage, transport, clock, id } = process;
    const { plant, ballast, protocolWith, limits, ...settings } = { ...shape, ...this.#ownSettings };
    try {
      const given = {
        id,
        machine: ballast === undefined ? this.#inForm(witness, machine, process) : withBallast(witness, ballast),
        transport,
        clock,
        ...settings,
        ...(machine instanceof TypedCompanion && { companion: witnessed(machine, process) }),
        protocol: reportingRecords(protocolWith(limits), checker),
      };
      const replica = await openReplica({ ...given, storage: plant?.disk?.(storage) ?? storage });
      if (!process.isAlive) return;
      this.#running = { process, replica, machine, witness };
      this.#opened(replica);
      const stopped = await replica.stopped;
      if (stopped !== undefined && process.isAlive) this.#stopped(stopped);
    } catch (thrown) {
      if (process.isAlive) this.#stopped(thrown);
    }
  }

  #inForm(witness: Witness, inner: M, process: SimProcess): AsyncMachine {
    const member = this.machine;
    if (member === undefined) return witness;
    // An operator removes the state together with a damaged log.
    if (!this.isTrusted) member.stored = undefined;
    return withForm(witness, member, {
      clock: process.clock,
      needsPrimaryOrder: inner.needsPrimaryOrder === true,
      isAlive: () => process.isAlive,
    });
  }

  #opened(replica: Replica): void {
    const { recovery, logged, voting } = replica.status();
    const { damage, tornBytes } = recovery;
    const found = damage ?? `${tornBytes} torn bytes`;
    replica.events.on("members", (configuration) => this.#options.checker.configurationApplied(configuration));
    replica.events.on("warning", ({ message }) => this.#trace("warning", () => message, 0));
    this.#trace("open", () => `${replica.toString()}, ${found}`, found.length);
    if (damage === undefined) {
      // A replica without a vote may have found damage in an earlier run that ended before it could report it.
      const keptDurable = logged >= this.#durable || !voting;
      const known = formatZxid(this.#durable);
      if (!keptDurable)
        this.#options.world.fail(new Error(`${this.id} finds ${known} again, which was durable, or damage`));
      return;
    }
    const isExpected = !this.isTrusted;
    if (!isExpected) this.#options.world.fail(new Error(`nobody damaged the disk of ${this.id}, and yet: ${damage}`));
    this.counts.repairs += 1;
  }

  /** Handles a replica that has stopped. Only a failed or damaged disk may cause that. The replica is started again. */
  #stopped(error: unknown): void {
    // Old code must refuse to run after a switch, and its operator then deploys the next version.
    if (detailOf(error, "old-machine") !== undefined) {
      this.versionIndex = Math.min(this.versionIndex + 1, (this.#options.workload.versions?.length ?? 1) - 1);
      return this.stoppedByDisk();
    }
    // A disk stays trusted if a restart could do without its damaged snapshot. But the running replica may read it.
    const mayMeetDamage = !this.isTrusted || this.damageCount > this.#damagesBefore;
    const isExpected =
      error instanceof ConsensusError &&
      ((error.code === "storage-failed" && this.host.failureCount > this.#failuresBefore) ||
        (error.code === "storage-damaged" && mayMeetDamage));
    if (!isExpected) {
      const cause = isError(error) && isError(error.cause) ? `: ${error.cause.message}` : "";
      return this.#options.world.fail(new Error(`replica ${this.id} stops: ${String(error)}${cause}`));
    }
    this.counts.stops += 1;
    this.#trace("stopped", () => error.message, 9);
    this.stoppedByDisk();
  }

  /** Handles the end of its process. Open requests get no answer. */
  override ended(): void {
    this.open.clear();
    this.#running = undefined;
  }

  override wipe(): void {
    super.wipe();
    if (this.machine !== undefined) this.machine.stored = undefined;
    this.#durable = 0n;
  }

  /** Returns the state that would be recovered if the power failed now. */
  async image(): Promise<DiskImage> {
    const { state } = await this.recovered();
    const { snapshot, base, entries } = state.log;
    const { accepted = [], chosen = 0n } = state.log.slots ?? {};
    const slots = new Map(accepted.map((one) => [one.entry.zxid, one]));
    return { snapshot, base, entries: [...entries], epochs: state.epochs, slots, chosen };
  }

  /**
   * Runs after each turn. Checks that there is one leader with a complete log, and that applied <= committed <= logged.
   */
  look(): void {
    const status = this.status;
    if (status === undefined) return;
    this.#durable = status.durable;
    const configuration = this.running?.replica.config();
    if (configuration !== undefined && configuration !== this.#configuration) {
      this.#configuration = configuration;
      this.#options.checker.configurationLogged(configuration);
    }
    this.#options.checker.status(status);
  }

  /** Checks that everything a message claims is durable, using the state that recovery would find on the disk. */
  async checkSent(message: ReplicaMessage): Promise<void> {
    if (!this.isTrusted) return;
    const { checker, world } = this.#options;
    try {
      const image = await this.image();
      checker.sent(this.id, { message }, image);
    } catch (thrown) {
      world.fail(thrown);
    }
  }

  get digest(): string {
    const { running } = this;
    assert(running !== undefined, `node ${this.id} runs`);
    return running.witness.digest;
  }

  #trace(kind: string, detail: () => string, salt: number): void {
    this.#options.trace.record(this.id, kind, detail, salt);
  }
}

/** Lets the companion's own requests carry the names by which the witness knows each entry. */
function witnessed(companion: Companion, { id, life }: SimProcess): Companion {
  const attach = companion.attach.bind(companion);
  let sequence = 0;
  const named = (request: Uint8Array): Uint8Array =>
    encodeRequest({ submission: { node: companionNodeStart + id, life, sequence: (sequence += 1) } }, request);
  companion.attach = (host) => attach({ ...host, submit: (request) => host.submit(named(request)) });
  return companion;
}

/** Separates the submissions of companions from those of clients. */
const companionNodeStart = 1000;
