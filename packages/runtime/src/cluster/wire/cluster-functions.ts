import type { Call, CallLane } from "../../calls/call-lane.ts";
import { createFunctionTable, type SentFunction } from "../../calls/function-table.ts";
import type { ProjectBundle } from "../../shipping/project/bundle.ts";
import { sentCall, type SentCall } from "../../threads/thread-messages.ts";
import type { Announcer } from "./announcer.ts";
import { countFitting } from "./batch-limits.ts";
import type { DriverProgram } from "./driver-program.ts";
import { settingHashesOf } from "./setting-hashes.ts";

type Peer = Pick<Announcer, "announce" | "bring" | "share">;

/** The functions of calls on a cluster, with their project. */
export interface ClusterFunctions extends Pick<CallLane<SentFunction>, "prepare" | "forget" | "logger"> {
  readonly countFitting: (calls: readonly Call<SentFunction>[]) => number;
  /** Sends a peer what it lacks to run these calls. Returns them in the form of a message. */
  announce(peer: Peer, calls: readonly Call<SentFunction>[]): readonly SentCall[];
}

/** Peers know each function by a key that begins with `keyPrefix`. `forgetKeys` tells them what to forget. */
export function createClusterFunctions(
  { snapshot, watch, logger }: DriverProgram,
  keyPrefix: string,
  forgetKeys: (keys: readonly string[]) => void,
): ClusterFunctions {
  const functions = createFunctionTable({
    watch,
    logger,
    hasTemplates: false,
    forgetKeys: (keys) => forgetKeys(keys.map((key) => keyPrefix + key)),
  });
  /** A function keeps the bundle with which it was announced. */
  const bundles = new WeakMap<SentFunction, ProjectBundle | undefined>();
  return {
    logger,
    prepare(fn, submit) {
      const sent = functions.prepare(fn, submit);
      const bundle = snapshot.bundleFor(sent);
      if (!bundles.has(sent)) bundles.set(sent, bundle);
      return sent;
    },
    forget: (code) => functions.forget(code),
    countFitting(calls) {
      // A batch runs on one thread, which serves one archive.
      const projects = calls.map(({ code }) => bundles.get(code)?.project);
      const first = projects.find((one) => one !== undefined);
      const other = projects.findIndex((one) => one !== undefined && one !== first);
      return countFitting(other === -1 ? calls : calls.slice(0, other));
    },
    announce: (peer, calls) =>
      calls.map((call) => {
        const { code } = call;
        const key = keyPrefix + code.key;
        const bundle = bundles.get(code);
        peer.bring(bundle);
        for (const broadcast of code.broadcasts) peer.share(broadcast);
        peer.announce(key, () => {
          const broadcastIds = code.broadcasts.map((one) => one.shipment.id);
          const settings = settingHashesOf(code.packages);
          return { kind: "function", key, closures: code.bytes, broadcastIds, bundle: bundle?.hash, settings };
        });
        return sentCall(key, call);
      }),
  };
}
