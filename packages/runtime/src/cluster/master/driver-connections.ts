import { BatchAborts } from "../../calls/batch-aborts.ts";
import type { CallNote } from "../../calls/call-notes.ts";
import type { EventEmitter } from "eventemitter3";
import type { Bundle } from "../../shipping/project/bundle.ts";
import type { JobEvents } from "../../core/job-events.ts";
import type { StreamReport } from "../../core/stream-report.ts";
import type { KeptByKey } from "../../jobs/kept.ts";
import { portError } from "../../jobs/portable-error.ts";
import { clusterEventNames, jobEventNames } from "../../monitor/summary/logged-event.ts";
import type { WorkReport } from "../../monitor/summary/reports.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { DriverWarning } from "../../shipping/state/expected-state.ts";
import type { CapturedJob } from "../wire/captured-job.ts";
import type { Channel } from "../wire/channel.ts";
import type { DetachAnswer, DriverEvent, FromDriver, JobEnd, SentJob } from "../wire/driver-messages.ts";
import { holdBroadcast, type HeldBroadcast } from "../../broadcast/held-broadcast.ts";
import type { ClusterBlock, FunctionAnnouncement } from "../wire/messages.ts";
import type { PackageVersion } from "../wire/used-packages.ts";
import { createVersionCheck, type VersionCheck } from "./version-check.ts";
import { leasesOf, type WorkerPool } from "./worker-pool.ts";

/** A driver, over all its links. Its broadcasts, functions and kept outputs stay for as long as it may reconnect. */
export interface DriverConnection {
  readonly driver: string;
  /** Outputs that its jobs kept, by key. */
  readonly kept: KeptByKey<ClusterBlock>;
  /** The last report of each of its running streams. */
  readonly streams: Map<string, StreamReport>;
  /** The last report of each query, map and actor that it is running, by id. */
  readonly work: Map<string, WorkReport>;
  readonly checkVersions: VersionCheck;
  /**
   * Replaces the link of the driver. Returns false if this link is older than the current one, because its first
   * message was late.
   */
  attach(channel: Channel, linkNumber: number): boolean;
  /** Removes the link. Returns false if the driver has reconnected already. */
  detach(channel: Channel): boolean;
  /** Assembles a job from parts that were sent before. Throws `invalid-argument` if one is missing. */
  assemble(job: SentJob): CapturedJob;
  tell(event: DriverEvent, request?: string): void;
  warn(warning: DriverWarning): void;
  tellSlots(slotCount: number): void;
  tellDetached(request: string, answer: DetachAnswer): void;
  /**
   * Sends the results of a job, then its end, over the current link. A driver that reconnects asks again. A result that
   * cannot be sent fails the job for the driver.
   */
  deliver(request: string, end: JobEnd, results: readonly (readonly ClusterBlock[])[]): Promise<void>;
  handle(message: Extract<FromDriver, { kind: PartKind }>): void;
  /** Returns the hashes of the projects that the driver has sent. */
  bundleHashes(): readonly string[];
  /** Frees everything that the driver sent. */
  close(): void;
}

export type PartKind =
  | "stage"
  | "function"
  | "broadcast"
  | "bundle"
  | "dropBroadcast"
  | "forget"
  | "calls"
  | "abort"
  | "cancel"
  | "packages";

export function createDriverConnection(driver: string, pool: WorkerPool): DriverConnection {
  const broadcasts = new Map<string, HeldBroadcast>();
  const bundles = new Map<string, Bundle>();
  const functions = new Map<string, FunctionAnnouncement>();
  /** Calls in progress, each with the function that cancels it. */
  const calls = new Map<string, () => void>();
  const batchAborts = new Map<string, BatchAborts>();
  let channel: Channel | undefined;
  let newestLink = 0;

  let packages: readonly PackageVersion[] = [];
  const warn = (warning: DriverWarning): void => channel?.send({ ...warning, kind: "warning", driver });
  const checkVersions = createVersionCheck({ used: () => packages, warn });

  const broadcastsOf = (ids: readonly string[]): HeldBroadcast[] =>
    ids.map((id) => {
      const held = broadcasts.get(id);
      if (held === undefined) throw new RuntimeError("invalid-argument", `the broadcast ${id} was destroyed`);
      return held;
    });

  const withWorker = leasesOf(pool, driver, checkVersions);
  /** Ids on workers must differ from those of other drivers and masters. */
  const prefix = `calls ${pool.newId()} `;

  const runCalls = async (batch: Extract<FromDriver, { kind: "calls" }>): Promise<void> => {
    const asked = channel;
    const { id } = batch;
    calls.set(id, () => calls.delete(id));
    const held = new BatchAborts(batch.aborts);
    batchAborts.set(id, held);
    const onNote = (note: CallNote): void => asked?.send({ kind: "note", id, note });
    try {
      await withWorker({ id, beside: batch.beside, onNote }, async (worker, isShared) => {
        if (!calls.has(id)) throw new RuntimeError("canceled", "the calls were canceled");
        const place = { id: prefix + id, beside: isShared ? prefix + batch.beside : undefined };
        calls.set(id, () => worker.channel.send({ kind: "cancel", ids: [place.id] }));
        for (const { key } of batch.calls) {
          const fn = functions.get(key);
          // The function of a canceled call is forgotten. Only that call fails.
          if (fn === undefined) continue;
          for (const one of broadcastsOf(fn.broadcastIds)) worker.share(one);
          worker.bring(fn.bundle === undefined ? undefined : bundles.get(fn.bundle));
          worker.announce(key, () => fn);
        }
        const aborts = held.follow((abort) => worker.channel.send({ kind: "abort", id: place.id, abort }));
        const answer = await worker.ask(place.id, { ...batch, ...place, aborts }, onNote);
        asked?.send({ ...answer, id });
      });
    } catch (thrown) {
      asked?.send({ kind: "failed", id, error: portError(thrown), lost: [] });
    } finally {
      calls.delete(id);
      batchAborts.delete(id);
    }
  };

  /** A driver gives up the calls of a link that has ended, and repeats them under other ids. */
  const cancelCalls = (): void => {
    for (const cancel of [...calls.values()]) cancel();
  };

  return {
    driver,
    kept: new Map(),
    streams: new Map(),
    work: new Map(),
    attach(next, linkNumber) {
      if (linkNumber < newestLink) return false;
      newestLink = linkNumber;
      const old = channel;
      channel = next;
      if (old === next) return true;
      cancelCalls();
      old?.link.destroy();
      return true;
    },
    detach(old) {
      if (channel !== old) return false;
      channel = undefined;
      cancelCalls();
      return true;
    },
    assemble({ graph, code }) {
      const assembled = code.map(({ closures, broadcastIds, bundle: hash, settings }) => {
        const bundle = hash === undefined ? undefined : bundles.get(hash);
        if (hash !== undefined && bundle === undefined) {
          throw new RuntimeError("invalid-argument", `the module bundle ${hash} was not sent before the job`);
        }
        return { closures, broadcasts: broadcastsOf(broadcastIds), bundle, settings };
      });
      return { graph, code: assembled };
    },
    tell(event, request) {
      channel?.send({ kind: "event", request, event });
    },
    warn,
    checkVersions,
    tellSlots: (slotCount) => channel?.send({ kind: "slots", slotCount }),
    tellDetached: (request, answer) => channel?.send({ kind: "detached", request, ...answer }),
    async deliver(request, end, results) {
      const to = channel;
      try {
        for (const [partition, blocks] of results.entries()) {
          const bytes = blocks.map((block) => (block.kind === "inline" ? block.bytes : new Uint8Array()));
          to?.send({ kind: "result", request, partition, blocks: bytes });
          await to?.ready();
        }
        to?.send({ kind: "jobEnded", request, end });
      } catch (thrown) {
        to?.send({ kind: "jobEnded", request, end: { kind: "failed", error: portError(thrown) } });
      }
    },
    handle(message) {
      switch (message.kind) {
        case "broadcast":
          broadcasts.set(message.shipment.id, holdBroadcast(message.shipment));
          break;
        case "dropBroadcast":
          broadcasts.get(message.id)?.release();
          broadcasts.delete(message.id);
          break;
        case "bundle":
          bundles.set(message.bundle.hash, message.bundle);
          break;
        case "function":
          functions.set(message.key, message);
          break;
        case "forget":
          for (const key of message.keys) functions.delete(key);
          for (const worker of pool.all()) worker.forget(message.keys);
          break;
        case "calls":
          void runCalls(message);
          break;
        case "abort":
          batchAborts.get(message.id)?.add(message.abort);
          break;
        case "cancel":
          for (const id of message.ids) calls.get(id)?.();
          break;
        case "packages":
          ({ packages } = message);
          break;
        case "stage":
          throw new RuntimeError("invalid-argument", "unexpected stage announcement from a driver");
        default:
          message satisfies never;
      }
    },
    bundleHashes: () => [...bundles.keys()],
    close() {
      for (const held of broadcasts.values()) held.release();
      for (const worker of pool.all()) worker.forget([...functions.keys()]);
      broadcasts.clear();
      bundles.clear();
      functions.clear();
    },
  };
}

/** Passes all events of an emitter to `tell`. */
export function forwardEvents(emitter: EventEmitter<JobEvents>, tell: (event: DriverEvent) => void): void {
  for (const name of [...jobEventNames, ...clusterEventNames, "keptLost"] as const) {
    emitter.on(name, (told: unknown) => tell({ name, told } as DriverEvent));
  }
}
