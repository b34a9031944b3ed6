// A consensus core only decides; it has no disk, network or clock. The driver feeds it inputs, such as messages, ticks
// and calls, and performs the effects that it returns. A wrong order of effects can lose acknowledged writes, so this
// one file decides that order for all protocols: persist, send, apply, answer, report.
//
// Suppose that a follower has forwarded a call of `propose`, and the leader sends it back as an entry.
//
// 1. The core returns a write with the token 12, and an acknowledgement with `after: 12`. A token is the serial number
//    of a write. The driver starts the write, and holds the message back.
// 2. The disk has synced. The driver sends the message, and gives the core the input `persisted`.
// 3. The leader's commit arrives. The core returns the entry to apply, and the outcome of the call.
// 4. The state machine applies the entry. Then the call resolves with its result, and listeners get their events.
//
// A batch is the result of one call of the core's `effects`. The messages and proposals of one turn of the event loop
// usually share a batch, and so share a sync. The backlog has the batches that wait for the state machine.
//
// Invariants:
// - No message leaves before the write that it depends on is durable.
// - Batches are applied and answered in order. A slow state machine does not delay their writes and messages.
// - The events `role` do not wait for the state machine, except that of a gained leadership (`role-reports.ts`).
// - `#perform` never nests. If a state machine calls the replica, the running loop performs the effects.
// - Events come last, when the replica is consistent, because a listener may call it or throw.
// - A failed write or state machine stops the replica for good. It sends, writes and applies nothing more.

import { logWarnings, messageOf, warnLate, withLogger } from "@tutti/stdx";
import type { EventEmitter } from "eventemitter3";
import { checkMethods } from "../call-checks.ts";
import type { CoreEvent, Effects, Send } from "../core/effects.ts";
import type { NodeId, Snapshot } from "../core/entry.ts";
import type { ReplicaMessage } from "../core/messages.ts";
import type { LoggedConfiguration, Members } from "../core/configuration.ts";
import type { Input, ReplicaCore } from "../core/replica-core.ts";
import { SequenceMap } from "../core/sequence-map.ts";
import { formatZxid, type Zxid } from "../core/zxid.ts";
import { explainStatus } from "../core/zab/zab-status.ts";
import { ConsensusError } from "../consensus-error.ts";
import type { Wal } from "../log/wal.ts";
import type { Clock } from "../ports/clock.ts";
import type { Logger } from "../ports/logger.ts";
import { BacklogLimit } from "./backlog-limit.ts";
import { Backlog } from "./machine/backlog.ts";
import { type MemberList, parseMembers, problemsOfMembers, strictChange } from "./change-members.ts";
import { ownBytes } from "./machine/call-machine.ts";
import type { Companion, CompanionHost } from "./machine/companion.ts";
import { damageWarningOf } from "./damage-messages.ts";
import { deferCallbacks } from "./defer-callbacks.ts";
import { explainWait } from "./calls/explain-wait.ts";
import { ForeignProtocols } from "./foreign-protocols.ts";
import type { DiskActivity } from "./hold-disk.ts";
import { createLeaderHooks } from "./leader-hooks.ts";
import { LeaderRelief } from "./leader-relief.ts";
import { LogWriter } from "./log-writer.ts";
import type { AsyncMachine } from "./machine/machine.ts";
import type { MachineRunner, RunnerListener } from "./machine/machine-runner.ts";
import { MemberTracker } from "./member-tracker.ts";
import type { ReplicaOptions } from "./open-replica.ts";
import type {
  CallOptions,
  EventSource,
  ProposeOptions,
  ProposeResult,
  ReconfigureOptions,
  Replica,
  ReplicaEvents,
  ReplicaStatus,
} from "./replica.ts";
import { createReplicaEmitter } from "./replica-emitter.ts";
import { ReplicaLinks } from "./replica-links.ts";
import type { SnapshotLimits } from "./snapshots/snapshot-schedule.ts";
import { machineChunksOf } from "./snapshots/table-chunks.ts";
import { LeadershipTransfers } from "./transfer-leadership.ts";
import type { CallContext } from "./calls/wait-for-answer.ts";
import { checkProposeOptions, checkReconfigureOptions, checkRequest, unsupportedKey } from "./calls/call-options.ts";
import { formatToken } from "../history/history.ts";
import { HistoryKeeper } from "../history/history-keeper.ts";
import type { IdentityStore } from "../history/identity-store.ts";
import { type ProgressLimits, ProgressWatch } from "./machine/progress-watch.ts";
import { ReplicaControls } from "./replica-controls.ts";
import { restatesMembers } from "../history/history-record.ts";
import { OpenCalls } from "./calls/open-calls.ts";
import { OvertakenCalls } from "./calls/overtaken-calls.ts";
import type { FileShortage } from "./file-shortage.ts";

export interface DriverSettings extends SnapshotLimits, ProgressLimits {
  readonly members: Members;
  readonly requestBytesMax: number;
  readonly clock: Clock;
}

export interface DriverParts {
  readonly wal: Wal;
  /** Has loaded the recovered snapshot. */
  readonly runner: MachineRunner;
  readonly activity: DiskActivity;
  readonly shortage: FileShortage;
  readonly identity: IdentityStore;
}

/** The loop of one replica. Performs every batch of effects in this order: persist, send, apply, answer, report. */
export class ReplicaDriver implements Replica {
  readonly stopped: Promise<ConsensusError | undefined>;
  readonly #settings: DriverSettings;
  readonly #members: MemberTracker;
  readonly #memberMax: number;
  readonly #machine: AsyncMachine;
  readonly #runner: MachineRunner;
  readonly #companion: Companion | undefined;
  readonly #wal: Omit<Wal, "recovered">;
  readonly #writer: LogWriter;
  readonly #shortage: FileShortage;
  readonly #progress: ProgressWatch;
  readonly #identity: IdentityStore;
  readonly #keeper: HistoryKeeper;
  readonly #controls: ReplicaControls;
  readonly #core: ReplicaCore<ReplicaMessage>;
  readonly #links: ReplicaLinks;
  readonly #emitter: EventEmitter<ReplicaEvents> = createReplicaEmitter();
  readonly #clock: Clock;
  readonly #context: CallContext;
  readonly #stopTicks: () => void;
  readonly #calls: OpenCalls;
  readonly #backlog: Backlog;
  readonly #limit: BacklogLimit;
  readonly #relief: LeaderRelief;
  readonly #transfers: LeadershipTransfers;
  readonly #foreign: ForeignProtocols;
  readonly #counts = { proposed: 0, applied: 0, lost: 0, snapshots: 0 };
  readonly #logger: Logger | undefined;
  #resolveStopped: (error: ConsensusError | undefined) => void = () => undefined;
  #held: Send<ReplicaMessage>[] = [];
  /** Applied positions as the core and the listeners know them. */
  readonly #reported: { core: Zxid; listeners: Zxid };
  /** Events that are emitted at the end of the loop. */
  readonly #reports: (() => void)[] = [];
  /** True if the applied history has changed since it was last stored and announced. */
  #isHistoryChanged = false;
  #isRemovalReported = false;
  #isPerformDue = false;
  #performing = false;
  #error: ConsensusError | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: ReplicaOptions<AsyncMachine>, settings: DriverSettings, parts: DriverParts) {
    const { wal, runner, activity, identity } = parts;
    const { id, machine, protocol } = options;
    const transport = deferCallbacks(options.transport);
    const { clock } = settings;
    this.#logger = options.logger;
    this.#identity = identity;
    this.#shortage = parts.shortage;
    this.#shortage.waiting = {
      after: (delayMs, run) => clock.after(delayMs, run),
      warn: (message) => this.#warn(message),
    };
    this.#settings = settings;
    this.#machine = machine;
    this.#runner = runner;
    this.#companion = options.companion;
    runner.listener = this.#runnerListener();
    // Core and machine keep the recovered state. Do not keep a second copy of it.
    const { recovered, ...log } = wal;
    this.#wal = log;
    const failed = (thrown: unknown): void => this.#stop(ConsensusError.from(thrown, "storage-failed"));
    const persisted = (token: number): void => this.#step({ kind: "persisted", token });
    const keeper = new HistoryKeeper({
      id,
      transport,
      identity,
      failed,
      applied: runner.history,
      hadVote: recovered.epochs.voting,
      listed: settings.members,
      addresses: options.addresses?.listed ?? {},
      bootstrap: options.bootstrap === true,
      protocol: options.protocolMark === "zab" ? undefined : options.protocolMark,
      damage: log.damage,
      core: () => this.#core,
      pace: () => this.#progress.pace,
      greetForCompanion: () => this.#companion?.greeting,
      onGreetings: () => this.#companion?.greetingsChanged(),
      onNote: (from, note) => this.#guard(() => this.#companion?.receive(from, note)),
      drawToken: () => formatToken(clock.drawName()),
      submit: (payload) => this.#step({ kind: "submit", payload }),
      warn: (message) => this.#warn(message),
    });
    this.#keeper = keeper;
    const { initialMembers: members, records } = keeper;
    const beforeWrite = (): Promise<void> | undefined =>
      this.#limit.held?.then(() => keeper.beforeWrite()) ?? keeper.beforeWrite();
    this.#writer = new LogWriter(log, { beforeWrite, durable: () => this.#release(), persisted, failed });
    this.#backlog = new Backlog({ runner, monotonicMs: () => this.#monotonicMs(), soon: (run) => clock.soon(run) });
    this.#progress = this.#watchProgress(activity);
    this.#relief = new LeaderRelief(
      {
        progress: this.#progress,
        backlog: this.#backlog,
        followers: () => this.#core.followers?.() ?? [],
        greetings: () => keeper.gate.greetings,
      },
      settings,
    );
    this.#foreign = new ForeignProtocols(protocol.name, (message) => this.#warn(message));
    this.stopped = new Promise((resolve) => {
      this.#resolveStopped = resolve;
    });
    this.#reported = { core: runner.applied, listeners: runner.applied };
    this.#members = new MemberTracker(id, { ...members, outgoing: undefined, position: 0n });
    this.#members.wasMember = recovered.epochs.voting;
    this.#members.load(recovered.log.snapshot);
    this.#memberMax = protocol.capabilities.memberMax;
    this.#clock = clock;
    this.#context = {
      clock,
      interrupts: new SequenceMap(),
      callCount: 0,
      stoppedBy: () => this.#error,
      explain: () => this.#explain(),
    };
    this.#calls = new OpenCalls({
      runner,
      settings,
      machine,
      context: this.#context,
      counts: this.#counts,
      isTyped: options.companion !== undefined,
      step: (input) => this.#step(input),
      stepSoon: (input) => this.#stepSoon(input),
      forget: (proposal) => this.#core.step({ kind: "forget", proposal }),
    });
    this.#transfers = new LeadershipTransfers({
      replica: { status: () => this.#presentStatus() },
      context: this.#context,
      handOver: (to) => this.#step({ kind: "handOver", to }),
      isSlow: (peer) => keeper.gate.greetings.get(peer)?.isSlow === true,
      isLinked: (peer) => this.#links.linked.has(peer),
    });
    const mayReorder = options.companion !== undefined && !protocol.capabilities.primaryOrder;
    const overtaken = mayReorder ? new OvertakenCalls(runner.table) : undefined;
    const hooks = createLeaderHooks(machine, { table: runner.table, clock, records, overtaken });
    this.#core = protocol.create({ id, members, recovered, hooks });
    this.#members.log(this.#core.configuration);
    this.#links = new ReplicaLinks({
      id,
      transport: keeper.gate,
      failed,
      peers: this.#peers,
      foreign: this.#foreign,
      wal: runner.isStreamed ? log : undefined,
      step: (input) => this.#step(input),
      stepSoon: (input) => this.#stepSoon(input),
      written: () => this.#writer.written(),
    });
    this.#limit = this.#limitBacklog();
    this.#controls = new ReplicaControls({ replica: this, keeper, identity, runner, context: this.#context });
    this.#stopTicks = clock.every(settings.tickMs, () => this.#tick());
    this.#companion?.attach(this.#companionHost());
    this.#perform();
    transport.release();
    this.#warnOfDamage();
  }

  #warnOfDamage(): void {
    const warning = damageWarningOf(this.#wal.report);
    if (warning === undefined) return;
    // The program adds its listeners after the replica has opened.
    this.#clock.soon(() => {
      this.#warn(warning);
      this.#emitEvents([]);
    });
  }

  #companionHost(): CompanionHost {
    const { gate } = this.#keeper;
    return {
      clock: this.#clock,
      status: () => this.#presentStatus(),
      config: () => this.config(),
      submit: (request) => this.submit(request),
      stoppedBy: () => this.#error,
      wait: (start, limits, maybeApplied = false) =>
        this.#calls.wait(
          { ...limits, maybeApplied },
          () => undefined,
          ({ resolve, reject }) => void start().then(resolve, reject),
        ),
      greetings: () => new Map(Array.from(gate.greetings, ([id, { companion }]) => [id, companion])),
      announce: () => gate.announce(),
      send: (to, note) => gate.sendNote(to, note),
      handOver: (to) => this.#handOver(to),
      warn: (message) => {
        this.#warn(message);
        this.#clock.soon(() => this.#emitEvents([]));
      },
      report: (emit) => void this.#reports.push(emit),
      snapshot: () => this.#snapshot(),
      requestSnapshot: () => void (this.#runner.isSnapshotRequested = true),
    };
  }

  async #snapshot(): Promise<Snapshot> {
    const runner = this.#runner;
    const { applied } = runner;
    const idle = (): Promise<void> => new Promise((resolve) => runner.between(resolve));
    while (this.#error === undefined && (runner.isBusy || runner.writing !== undefined))
      await Promise.race([runner.writing ?? idle(), this.stopped]);
    if (this.#error === undefined && runner.latest.position < applied) {
      runner.isSnapshotRequested = true;
      this.#guard(() => runner.snapshotIfDue(this.#members));
      await runner.writing;
    }
    const { latest } = runner;
    await this.#writer.written();
    if (this.#error !== undefined) throw this.#error;
    if (latest.position >= applied) return { ...latest, chunks: machineChunksOf(latest.chunks) };
    throw new ConsensusError("canceled", "the snapshot was abandoned; the replica's warning has the reason");
  }

  /** Runs a part of the machine outside of `#perform`. Its errors stop the replica. */
  #guard(run: () => void): void {
    try {
      if (this.#error === undefined) run();
    } catch (thrown) {
      this.#stop(ConsensusError.from(thrown, "machine-failed"));
    }
  }

  #watchProgress(activity: DiskActivity): ProgressWatch {
    const parts = {
      activity,
      runner: this.#runner,
      machine: this.#machine,
      backlog: this.#backlog,
      onDiskActive: () => void (this.#writer.isWriting && this.#feed({ kind: "diskActive" })),
      onSlowDisk: (waitedMs: number) => void this.#reports.push(() => this.#emitter.emit("slowDisk", { waitedMs })),
      onPaceChange: () => this.#keeper.gate.announce(),
      warn: (message: string) => this.#warn(message),
    };
    return new ProgressWatch(parts, this.#settings);
  }

  #limitBacklog(): BacklogLimit {
    const parts = {
      core: this.#core,
      backlog: this.#backlog,
      progress: this.#progress,
      links: this.#links,
      onHeld: () => this.#feed({ kind: "diskActive" }),
      handOver: () => this.#handOver(this.#relief.chooseAtOnce()),
      warn: (message: string) => this.#warn(message),
    };
    return new BacklogLimit(parts, this.#settings);
  }

  /** undefined: there is no successor. */
  #handOver(to: NodeId | undefined): void {
    if (to !== undefined) this.#feed({ kind: "handOver", to });
  }

  #warn(message: string): void {
    const code = "TUTTI_OPERATION";
    this.#reports.push(() => {
      const text = `replica ${this.#core.status().id}: ${message}`;
      if (this.#emitter.listenerCount("warning") === 0) return warnLate(code, text, this.#logger);
      this.#emitter.emit("warning", { message });
      logWarnings(this.#logger)?.({ code, message: text });
    });
  }

  get events(): EventSource<ReplicaEvents> {
    return this.#emitter;
  }

  status(): ReplicaStatus {
    const status = this.#presentStatus();
    if (!this.#backlog.isPausedBeforeLeaderChange) return status;
    // A program that sees a leader expects its synchronous machine to have the earlier entries.
    return { ...status, leader: undefined, role: status.role === "leading" ? "looking" : status.role };
  }

  /** Returns the status with the leader that the core knows, however far the machine is. */
  #presentStatus(): ReplicaStatus {
    const { report: recovery } = this.#wal;
    const counts = { ...this.#counts, persists: this.#writer.persists };
    const followers = this.#core.followers?.() ?? [];
    const status = this.#core.status();
    const damagedMembers = status.leader === undefined ? this.#keeper.damagedMembers : undefined;
    const reach = status.role === "looking" ? this.#core.reach : undefined;
    return {
      ...status,
      ...(reach !== undefined && { reach }),
      ...(damagedMembers !== undefined && { damagedMembers }),
      applied: this.#runner.applied,
      followers,
      isRemoved: this.#isRemoved,
      historyId: this.#identity.current.history?.id,
      rejections: Array.from(this.#keeper.gate.rejections, ([id, reason]) => ({ id, reason })),
      stall: this.#progress.stall,
      recovery,
      counts,
    };
  }

  get #peers(): readonly NodeId[] {
    return [...new Set([...this.#members.peers(this.#keeper), ...this.#keeper.candidates])];
  }

  get #isRemoved(): boolean {
    return this.#members.wasMember && this.#members.isOutside && !this.#keeper.mayReturn;
  }

  #explain(): string | undefined {
    const { delay } = this.#progress;
    return explainWait({
      status: this.#presentStatus(),
      configuration: this.#core.configuration,
      linked: this.#links.linked,
      delay,
      foreignProtocol: this.#foreign.problem,
    });
  }

  config(): LoggedConfiguration {
    const { configuration } = this.#core;
    const isInitial = this.#identity.current.history?.initialAt === String(configuration.position);
    return isInitial ? { ...configuration, position: 0n } : configuration;
  }

  async reconfigure(given: MemberList, options: ReconfigureOptions = {}): Promise<{ readonly position: Zxid }> {
    options ??= {};
    checkReconfigureOptions(options);
    const members = parseMembers(given);
    const problems = problemsOfMembers(members, this.#memberMax);
    if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
    const deadlineMs = options.timeoutMs === undefined ? undefined : this.#monotonicMs() + Number(options.timeoutMs);
    const request = options.requireInStep === true ? strictChange : new Uint8Array(0);
    const { position, answer: warning } = await this.#calls
      .propose(request, options, members)
      .catch((thrown: unknown) => {
        const { code, answer } = ConsensusError.from(thrown, "proposal-lost");
        if (code !== "proposal-rejected" || answer === undefined) throw thrown;
        throw new ConsensusError("proposal-rejected", new TextDecoder().decode(answer), { answer, cause: thrown });
      });
    const isWarned = warning.length > 0 && options.requireInStep === undefined;
    if (isWarned)
      warnLate("TUTTI_OPERATION", `replica.reconfigure: ${new TextDecoder().decode(warning)}`, this.#logger);
    const left = deadlineMs === undefined ? {} : { timeoutMs: Math.max(1, deadlineMs - this.#monotonicMs()) };
    let stopWaiting = (): void => undefined;
    await this.#calls.wait<void>(
      { ...options, ...left, maybeApplied: true },
      () => stopWaiting(),
      ({ resolve }) => {
        stopWaiting = this.#members.whenComplete(position, resolve);
      },
    );
    return { position };
  }

  transferLeadership(to?: NodeId, options: CallOptions = {}): Promise<{ readonly leader: NodeId }> {
    return this.#transfers.transfer(to, options ?? {});
  }

  #monotonicMs(): number {
    return this.#clock.monotonicMs?.() ?? this.#clock.nowMs();
  }

  toString(): string {
    return explainStatus(this.#core.status());
  }

  propose(request: Uint8Array, options?: ProposeOptions): Promise<ProposeResult> {
    checkProposeOptions("replica.propose", options);
    if (options?.idempotencyKey !== undefined) throw unsupportedKey("replica.propose");
    return this.#calls.propose(request, options ?? {}, undefined);
  }

  submit(request: Uint8Array): boolean {
    checkRequest(request, this.#settings.requestBytesMax);
    if (this.#error !== undefined || !this.#core.isInStep) return false;
    this.#counts.proposed += 1;
    this.#stepSoon({ kind: "submit", payload: ownBytes(this.#machine, request) });
    return true;
  }

  toLeader(bytes: Uint8Array): void {
    this.#step({ kind: "report", bytes: ownBytes(this.#machine, bytes) });
  }

  read<Result>(query: () => Result, options: CallOptions = {}): Promise<Result> {
    return this.#calls.read("replica.read", () => this.#runner.query(query), options);
  }

  async digest(options: CallOptions = {}): Promise<{ readonly position: Zxid; readonly digest: string }> {
    return this.#calls
      .read("replica.digest", () => this.#runner.digest(), options)
      .catch((thrown: unknown) => {
        throw ConsensusError.from(thrown, "machine-failed");
      });
  }

  #tick(): void {
    this.#backlog.tick();
    this.#transfers.tick();
    try {
      this.#progress.tick();
      this.#companion?.tick();
      if (this.#runner.isSnapshotRequested) this.#runner.snapshotIfDue(this.#members);
    } catch (thrown) {
      return this.#stop(ConsensusError.from(thrown, "machine-failed"));
    }
    this.#handOver(this.#relief.tick());
    this.#limit.tick();
    this.#keeper.tick();
    if (this.#members.tick(this.#settings.tickMs) || this.#isRemoved) this.#links.setPeers(this.#peers);
    if (this.#isRemoved) this.#calls.tickRemoval();
    this.#step({ kind: "tick" });
    this.#writer.tick();
  }

  /** Passes an input to the core. It may call `prepare`, whose errors stop the replica. */
  #feed(input: Input<ReplicaMessage>): void {
    try {
      if (this.#error === undefined) this.#core.step(input);
    } catch (thrown) {
      this.#stop(ConsensusError.from(thrown, "machine-failed"));
    }
  }

  #step(input: Input<ReplicaMessage>): void {
    this.#feed(input);
    this.#perform();
  }

  /** Like `#step`, but performs all inputs of one turn of the event loop together: one write, one acknowledgement. */
  #stepSoon(input: Input<ReplicaMessage>): void {
    this.#feed(input);
    if (this.#isPerformDue || this.#error !== undefined) return;
    this.#isPerformDue = true;
    this.#clock.soon(() => {
      this.#isPerformDue = false;
      this.#perform();
    });
  }

  #perform(): void {
    // A state machine or a listener may call the replica. The loop that is already running performs the effects.
    if (this.#performing || this.#error !== undefined) return;
    this.#performing = true;
    const coreEvents: CoreEvent[] = [];
    try {
      for (let isDue = true; isDue && this.#error === undefined;) {
        const hasEffects = this.#persistAndSend(this.#core.effects());
        isDue = withLogger(this.#logger, () => this.#applyAndAnswer(coreEvents)) || hasEffects;
      }
    } catch (thrown) {
      this.#stop(ConsensusError.from(thrown, "machine-failed"));
    } finally {
      this.#performing = false;
    }
    this.#transfers.settle();
    this.#emitEvents(coreEvents);
    if (!this.#isHistoryChanged || this.#error !== undefined) return;
    this.#isHistoryChanged = false;
    this.#keeper.publish();
  }

  /** Starts one batch of effects. Returns false if it was empty or stopped the replica. */
  #persistAndSend(effects: Effects<ReplicaMessage>): boolean {
    if (effects.fatal !== undefined) {
      this.#stop(new ConsensusError(effects.fatal.reason, effects.fatal.detail));
      return false;
    }
    const { writes, sends, applies, reads, outcomes, events } = effects;
    if (this.#members.log(this.#core.configuration)) this.#links.setPeers(this.#peers);
    for (const { write } of writes) {
      if (write.kind === "epochs") this.#members.wasMember ||= write.epochs.voting;
      else if (write.kind === "replace" || write.kind === "install") this.#links.installed(write.snapshot);
    }
    this.#limit.noteWrites(writes);
    this.#writer.add(writes);
    for (const send of sends) {
      if (send.after > this.#writer.durable) this.#held.push(send);
      else this.#links.send(send);
    }
    for (const apply of applies) this.#runner.expect(apply);
    const restCount = applies.length + reads.length + outcomes.length + events.length;
    if (restCount > 0) this.#backlog.add(effects);
    if (events.some(({ kind }) => kind === "leader")) this.#keeper.onLeader();
    return writes.length + sends.length + restCount > 0;
  }

  /** Ends batches in order, until the machine is busy. Returns true if something was applied. */
  #applyAndAnswer(coreEvents: CoreEvent[]): boolean {
    const runner = this.#runner;
    while (this.#error === undefined) {
      const batch = this.#backlog.applyNext(coreEvents);
      if (batch === undefined) break;
      this.#calls.answer(batch);
      runner.snapshotIfDue(this.#members);
    }
    if (this.#reported.core === runner.applied) return false;
    this.#reported.core = runner.applied;
    this.#feed({ kind: "applied", position: runner.applied });
    return true;
  }

  /** Sends the messages whose writes are durable. No message leaves before the write that it depends on. */
  #release(): void {
    const waiting: Send<ReplicaMessage>[] = [];
    for (const send of this.#held) {
      if (send.after > this.#writer.durable) waiting.push(send);
      else this.#links.send(send);
    }
    this.#held = waiting;
  }

  #runnerListener(): RunnerListener {
    return {
      applied: (entry, answer, record) => {
        if (record === undefined) this.#counts.applied += 1;
        if (record?.kind === "comparison") this.#controls.onComparison(record.nonce);
        else if (record !== undefined || entry.configuration !== undefined) this.#isHistoryChanged = true;
        if (entry.configuration !== undefined) {
          if (entry.kind === "txn") this.#members.linger();
          this.#members.apply({ ...entry.configuration, position: entry.zxid }, restatesMembers(record));
          this.#links.setPeers(this.#peers);
        }
        this.#calls.applied(entry, answer);
      },
      threw: (position, cause) => this.#reports.push(() => this.#emitter.emit("applyThrew", { position, cause })),
      restored: (snapshot) => {
        this.#members.load(snapshot);
        this.#isHistoryChanged = true;
      },
      snapshotTaken: (snapshot, bytes) => {
        this.#counts.snapshots += 1;
        this.#feed({ kind: "snapshot", snapshot });
        this.#reports.push(() => this.#emitter.emit("snapshot", { position: snapshot.position, bytes }));
      },
      snapshotAbandoned: (position) =>
        this.#warn(`the snapshot at ${formatZxid(position)} does not fit the disk, so the log grows; free some space`),
      continued: () => this.#perform(),
      failed: (error) => this.#stop(error),
    };
  }

  /** Emits events. Runs last, when the replica is consistent again: a listener may call the replica or throw. */
  #emitEvents(events: readonly CoreEvent[]): void {
    const { applied } = this.#runner;
    if (applied !== this.#reported.listeners) {
      this.#reported.listeners = applied;
      const isNews = this.#isRemoved && !this.#isRemovalReported;
      this.#isRemovalReported = this.#isRemoved;
      if (isNews) this.#reports.push(() => this.#emitter.emit("removed", this.config()));
      this.#emitter.emit("commit", { position: applied });
    }
    for (const configuration of this.#members.takeUnreported()) this.#emitter.emit("members", configuration);
    if (this.#reports.length > 0) for (const report of this.#reports.splice(0)) report();
    for (const event of events) {
      if (event.kind === "role") this.#emitter.emit("role", { from: event.from, to: event.to, reason: event.reason });
      else this.#emitter.emit("leader", { leader: event.leader, epoch: event.epoch });
    }
  }

  /** Stops this replica for good: it sends, writes and applies nothing more. After an error it also closes itself. */
  #stop(error: ConsensusError): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    this.#stopTicks();
    this.#shortage.waiting = undefined;
    this.#limit.release();
    this.#keeper.endProbation();
    this.#held = [];
    for (const interrupt of this.#context.interrupts.values()) interrupt();
    void this.#writer.stop();
    void this.#runner.stop();
    void this.#companion?.stop();
    this.#resolveStopped(error.code === "closed" ? undefined : error);
    if (error.code === "closed") return;
    // A later call of `close` returns the same promise, with its error.
    this.close().catch(() => undefined);
    this.#emitter.emit("stopped", { error });
  }

  close(): Promise<void> {
    // The proposals of this turn still wait for their batch.
    if (this.#isPerformDue && this.#calls.hasProposals) this.#perform();
    this.#closed ??= this.#closeOnce();
    return this.#closed;
  }

  async #closeOnce(): Promise<void> {
    const hasSuccessor = this.#nameSuccessor();
    this.#stop(new ConsensusError("closed", "the replica was closed"));
    // A transport may drop the messages of this turn when it closes.
    if (hasSuccessor) await new Promise<void>((resolve) => this.#clock.soon(resolve));
    await this.#links.close();
    await this.#writer.stop();
    await this.#runner.stop();
    await this.#companion?.stop();
    if (this.#error?.code === "closed") await this.#takeLastSnapshot();
    await this.#keeper.close(this.#error?.code === "closed");
    await this.#wal.close();
  }

  /** The log has all entries, so a failure only causes a warning. */
  async #takeLastSnapshot(): Promise<void> {
    const limitMs = this.#companion?.lastSnapshotMs ?? 0;
    const runner = this.#runner;
    if (limitMs === 0 || runner.applied <= this.#core.status().snapshot) return;
    const endMs = this.#monotonicMs() + limitMs;
    const warn = (problem: string): void =>
      this.#warn(`the snapshot at the close ${problem}, so the next start runs the calls since the last one again`);
    try {
      // The writer may still have to store the latest snapshot.
      if (runner.applied === runner.latest.position) return await this.#writer.finish([]);
      const snapshot = await runner.stageLastSnapshot(this.#members, () => this.#monotonicMs() > endMs);
      if (snapshot === undefined) warn(`needs more than closeSnapshotMs (${limitMs})`);
      else await this.#writer.finish([{ kind: "snapshot", snapshot }]);
    } catch (thrown) {
      warn(`has failed (${messageOf(thrown)})`);
    }
    this.#emitEvents([]);
  }

  /** Sends the last messages of a leader that closes. Returns false if it has no successor. */
  #nameSuccessor(): boolean {
    const to = this.#error === undefined ? this.#relief.chooseAtOnce() : undefined;
    if (to === undefined || this.#performing) return false;
    this.#feed({ kind: "handOver", to });
    const { sends } = this.#core.effects();
    const count = sends.findLastIndex(({ message }) => message.kind === "handOver") + 1;
    for (const send of sends.slice(0, count)) if (send.after <= this.#writer.durable) this.#links.send(send);
    return count > 0;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

checkMethods("replica", ReplicaDriver.prototype, {
  counts: { reconfigure: 2, transferLeadership: 2, read: 2, digest: 1, close: Infinity },
});
