import type { Call, CallLane } from "../../calls/call-lane.ts";
import { createFunctionTable, type SentFunction } from "../../calls/function-table.ts";
import { bundleModules, type ModuleBundle } from "../../closure/module-bundle.ts";
import { sentCall, type SentCall } from "../../executor/thread-messages.ts";
import type { Announcer } from "./announcer.ts";

type Peer = Pick<Announcer, "announce" | "bring" | "share">;

/** The functions of calls on a cluster, with the source files that they import. */
export interface ClusterFunctions extends Pick<CallLane<SentFunction>, "prepare" | "forget"> {
  /** Sends a peer what it lacks to run these calls. Returns them in the form of a message. */
  announce(peer: Peer, calls: readonly Call<SentFunction>[]): readonly SentCall[];
}

/** Peers know each function by a key that begins with `keyPrefix`. `forgetKeys` tells them what to forget. */
export function createClusterFunctions(
  keyPrefix: string,
  forgetKeys: (keys: readonly string[]) => void,
): ClusterFunctions {
  const functions = createFunctionTable((keys) => forgetKeys(keys.map((key) => keyPrefix + key)));
  /** Read once for each function. */
  const bundles = new WeakMap<SentFunction, ModuleBundle | undefined>();
  return {
    prepare(fn) {
      const sent = functions.prepare(fn);
      if (!bundles.has(sent)) bundles.set(sent, bundleModules(sent.modules));
      return sent;
    },
    forget: (code) => functions.forget(code),
    announce: (peer, calls) =>
      calls.map((call) => {
        const { code } = call;
        const key = keyPrefix + code.key;
        const bundle = bundles.get(code);
        peer.bring(bundle);
        for (const broadcast of code.broadcasts) peer.share(broadcast);
        peer.announce(key, () => {
          const broadcastIds = code.broadcasts.map((one) => one.shipment.id);
          return { kind: "function", key, closures: code.bytes, broadcastIds, bundle: bundle?.hash };
        });
        return sentCall(key, call);
      }),
  };
}
