import { existsSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { hostname } from "node:os";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BroadcastShipment } from "../../broadcast/broadcast.ts";
import { sharePayload } from "../../broadcast/payload.ts";
import { captureClosures } from "../../shipping/closure/capture/capture.ts";
import { relocateUrl } from "../../shipping/closure/rebuild/relocation.ts";
import type { TaskModule } from "../../core/job.ts";
import type { Thread } from "../../threads/pool/thread.ts";
import { plainProfile, type ThreadProfile } from "../../shipping/state/thread-profile.ts";
import type { Bundle } from "../../shipping/project/bundle.ts";
import { unlessFailing } from "../../shipping/project/project-paths.ts";
import { unpackBundle, type UnpackedBundle } from "../../shipping/project/unpack-bundle.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { hasState } from "../../shipping/state/state-options.ts";
import { holdBroadcast, type HeldBroadcast } from "../../broadcast/held-broadcast.ts";
import type { Announcement, StageAnnouncement, ToWorker, WarningMessage } from "../wire/messages.ts";

/** The stages, functions, projects and broadcasts that a worker was sent. */
export interface WorkerCode {
  receive(message: Announcement | Extract<ToWorker, { kind: "bundle" | "broadcast" | "dropBroadcast" }>): void;
  /** Resolves when the projects of these stages or functions are unpacked. That must not block the heartbeats. */
  untilReady(keys: readonly string[]): Promise<unknown>;
  has(key: string): boolean;
  /** Returns the profile of a thread for these stages or functions, which come from one driver. */
  profileOf(keys: readonly string[]): ThreadProfile;
  /** Prepares a thread for a stage or a function. Throws if it cannot run here. */
  announce(thread: Thread, key: string): void;
  /** Forgets stages and functions by key, and projects by hash. */
  forget(keys: readonly string[]): void;
  /** Returns the keys, ids and hashes of all parts. */
  names(): readonly string[];
  /** Returns the hashes of the projects that its stages and functions use. */
  announcedBundles(): readonly string[];
  close(): Promise<void>;
}

export interface WorkerCodeParts {
  readonly directory: string;
  readonly allowClosures: boolean;
  readonly send: (message: WarningMessage) => void;
  /** True while a task or a call of this stage or function runs. */
  readonly isInUse: (key: string) => boolean;
}

export function createWorkerCode({ directory, allowClosures, send, isInUse }: WorkerCodeParts): WorkerCode {
  const announcements = new Map<string, Announcement>();
  const broadcasts = new Map<string, HeldBroadcast>();
  /**
   * By hash. An error such as a full disk is reported to the tasks that need the bundle, and does not break the link.
   */
  const bundles = new Map<string, UnpackedBundle | RuntimeError>();
  /** Hashes of forgotten bundles. Each stays while it is in use. */
  const unwanted = new Set<string>();
  const unpacking = new Map<string, Promise<void>>();
  const folderOf = (hash: string): string => path.join(directory, "projects", hash.replaceAll(/\W/g, "_"));
  const bundleOf = (key: string): UnpackedBundle | RuntimeError | undefined =>
    bundles.get(announcements.get(key)?.bundle ?? "");

  const remove = (hash: string): void => {
    bundles.delete(hash);
    unwanted.delete(hash);
    unlessFailing(() => rmSync(folderOf(hash), { recursive: true, force: true }));
  };

  const removeUnwanted = (): void => {
    for (const hash of unwanted)
      if (!unpacking.has(hash) && ![...announcements].some(([key, { bundle }]) => bundle === hash && isInUse(key)))
        remove(hash);
  };

  const unpack = async (bundle: Bundle): Promise<void> => {
    const { hash } = bundle;
    if (bundles.get(hash) instanceof RuntimeError) remove(hash);
    if (bundles.has(hash)) return;
    if (!allowClosures)
      return void ("setup" in bundle && hasState(bundle) && bundles.set(hash, noFunctions("setup and env")));
    try {
      const unpacked = await unpackBundle(bundle, folderOf(hash));
      bundles.set(hash, unpacked);
      for (const text of warningsOf(unpacked)) send({ kind: "warning", driver: "", code: "TUTTI_PORTABILITY", text });
    } catch (cause) {
      bundles.set(hash, RuntimeError.from(cause, "spill-failed"));
    }
  };

  return {
    receive(message) {
      if (message.kind === "bundle") {
        const { hash } = message.bundle;
        unwanted.delete(hash);
        if (!unpacking.has(hash))
          unpacking.set(
            hash,
            unpack(message.bundle).finally(() => {
              unpacking.delete(hash);
              removeUnwanted();
            }),
          );
      } else if (message.kind === "broadcast")
        broadcasts.set(message.shipment.id, holdBroadcast(sharedShipment(message.shipment)));
      else if (message.kind === "dropBroadcast") {
        broadcasts.get(message.id)?.release();
        broadcasts.delete(message.id);
      } else announcements.set(message.kind === "stage" ? message.stageKey : message.key, message);
    },
    untilReady: (keys) => Promise.all(keys.flatMap((key) => unpacking.get(announcements.get(key)?.bundle ?? "") ?? [])),
    has: (key) => announcements.has(key),
    profileOf(keys) {
      const profiles = keys
        .map(bundleOf)
        .flatMap((one) => (one === undefined || one instanceof RuntimeError ? [] : one.profile));
      const profile = profiles.find(({ loading }) => loading !== undefined) ?? profiles[0] ?? plainProfile;
      const settings = [...new Set(keys)].flatMap((key) => Object.entries(announcements.get(key)?.settings ?? {}));
      return settings.length === 0 ? profile : { ...profile, settings: Object.fromEntries(settings) };
    },
    announce(thread, key) {
      const message = announcements.get(key);
      const bundle = bundleOf(key);
      if (message === undefined) throw new RuntimeError("canceled", `${key} has ended`);
      if (bundle instanceof RuntimeError) throw bundle;
      if (!allowClosures && (message.kind === "function" || !hasNoClosures(message)))
        throw noFunctions(message.kind === "stage" ? message.name : key);
      for (const id of message.broadcastIds) {
        const broadcast = broadcasts.get(id);
        if (broadcast !== undefined) thread.share(broadcast);
      }
      thread.announce(key, () => ({
        ...message,
        ...(message.kind === "stage" && { module: locate(message.module, { bundle, allowClosures }) }),
        relocation: bundle?.relocation,
      }));
    },
    forget(keys) {
      for (const key of keys)
        if (!announcements.delete(key) && (bundles.has(key) || unpacking.has(key))) unwanted.add(key);
      removeUnwanted();
    },
    names: () => [...announcements.keys(), ...broadcasts.keys(), ...bundles.keys()].filter((one) => !unwanted.has(one)),
    announcedBundles: () => [...announcements.values()].flatMap(({ bundle }) => bundle ?? []),
    async close() {
      await Promise.all(unpacking.values());
      for (const hash of bundles.keys()) remove(hash);
    },
  };
}

function* warningsOf({ missingLoaders, differingFiles = [] }: UnpackedBundle): Generator<string> {
  const worker = `the worker at ${hostname()}`;
  for (const loader of missingLoaders)
    yield `a driver runs with ${loader}, which ${worker} lacks; install it in ${process.cwd()}`;
  if (differingFiles.length > 0)
    yield `${worker} uses its own copy of a package, in which files such as ${differingFiles[0]} are missing or differ from the driver's; update or remove that copy`;
}

/**
 * Finds the module of a stage from the worker's folder, at the driver's path, or in the project. With setup modules the
 * project comes first, because those prepare its modules.
 */
function locate(
  module: TaskModule,
  { bundle, allowClosures }: { readonly bundle: UnpackedBundle | undefined; readonly allowClosures: boolean },
): TaskModule {
  const installed = unlessFailing(
    () => pathToFileURL(createRequire(path.join(process.cwd(), "worker.js")).resolve(module.specifier)).href,
  );
  const sent = bundle?.relocation && relocateUrl(module.url, bundle.relocation);
  const isPrepared = sent !== module.url && (bundle?.profile.setup.length ?? 0) > 0;
  const urls = allowClosures ? [isPrepared ? sent : undefined, installed, module.url, sent] : [installed];
  const url = urls.find((one) => one?.startsWith("file:") === true && existsSync(fileURLToPath(one)));
  if (url !== undefined) return { ...module, url };
  const what = `the worker at ${hostname()}, started in ${process.cwd()}, cannot find the module ${module.specifier}; install it there`;
  throw new RuntimeError("invalid-argument", what);
}

/** Copies a broadcast into memory that all threads share. */
function sharedShipment({ id, payload }: BroadcastShipment): BroadcastShipment {
  return { id, payload: sharePayload(payload) };
}

/** The encoded form of an empty list of functions. */
let nothingCaptured: Uint8Array | undefined;

function hasNoClosures({ closures }: StageAnnouncement): boolean {
  nothingCaptured ??= captureClosures([]).bytes;
  return Buffer.compare(closures, nothingCaptured) === 0;
}

function noFunctions(what: string): RuntimeError {
  const why = "allowClosures is false, so it runs only exports of installed modules";
  return new RuntimeError("invalid-argument", `${what}: this worker rejects functions from drivers: ${why}`);
}
