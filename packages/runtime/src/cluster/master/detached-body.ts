import { serialize } from "node:v8";
import { deserializeValue } from "../../codec/deserialize-value.ts";
import { sharePayload, unsharePayload } from "../../broadcast/payload.ts";
import type { BroadcastShipment } from "../../broadcast/broadcast.ts";
import type { JobGraph } from "../../core/job.ts";
import { RuntimeError } from "../../runtime-error.ts";
import type { CapturedJob, StageCode } from "../wire/captured-job.ts";
import type { JobEnd } from "../wire/driver-messages.ts";
import { holdBroadcast, type HeldBroadcast } from "../../broadcast/held-broadcast.ts";

interface Body {
  readonly graph: JobGraph;
  readonly code: readonly (Omit<StageCode, "broadcasts"> & { readonly shipments: readonly BroadcastShipment[] })[];
}

/** Encodes a whole job with everything that its functions need, so that it can run without its driver. */
export function encodeBody({ graph, code }: CapturedJob): Uint8Array {
  const body: Body = {
    graph,
    code: code.map(({ closures, broadcasts, bundle, settings }) => {
      const shipments = broadcasts.map(({ shipment: { id, payload } }) => ({ id, payload: unsharePayload(payload) }));
      return { closures, shipments, bundle, settings };
    }),
  };
  return serialize(body);
}

/** Decodes a job that another master may have stored. `release` frees its broadcasts on the workers. */
export function decodeBody(bytes: Uint8Array): CapturedJob & { readonly release: () => void } {
  const { graph, code } = deserializeValue(bytes) as Body;
  const held = new Map<string, HeldBroadcast>();
  const holdOnce = ({ id, payload }: BroadcastShipment): HeldBroadcast => {
    const one = held.get(id) ?? holdBroadcast({ id, payload: sharePayload(payload) });
    held.set(id, one);
    return one;
  };
  return {
    graph,
    code: code.map(({ shipments, ...rest }) => ({ ...rest, broadcasts: shipments.map(holdOnce) })),
    release() {
      for (const one of held.values()) one.release();
    },
  };
}

/** The end of a job and its rows: blocks of `encodeRows` for each partition. */
export interface DetachedResult {
  readonly end: JobEnd;
  readonly results: readonly (readonly Uint8Array[])[];
}

export function encodeResult(result: DetachedResult): Uint8Array {
  return serialize(result);
}

export function decodeResult(bytes: Uint8Array): DetachedResult {
  return deserializeValue(bytes) as DetachedResult;
}

/** Throws if a job uses kept outputs, because these end with their driver. */
export function checkDetached({ name, stages }: JobGraph): void {
  for (const { inputs, keepAs } of stages) {
    const kept = inputs.find((input) => input.kind !== "rows" && "kept" in input.from);
    if (keepAs === undefined && kept === undefined) continue;
    const what =
      keepAs === undefined ? "reads the persisted output of an earlier job" : `persists its output as ${keepAs}`;
    throw new RuntimeError(
      "invalid-argument",
      `the detached job ${name} ${what}, but persisted outputs end with the driver: run it as one job, without persist`,
    );
  }
}
