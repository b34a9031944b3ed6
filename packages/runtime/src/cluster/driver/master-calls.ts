import { assert } from "@tutti/stdx";
import type { BatchEnd, Call, CallLane } from "../../calls/call-lane.ts";
import { createFunctionTable, type SentFunction } from "../../calls/function-table.ts";
import { bundleModules, type ModuleBundle } from "../../closure/module-bundle.ts";
import { reviveError } from "../../executor/portable-error.ts";
import type { Announcer } from "../wire/announcer.ts";
import { batchEndOf } from "../wire/batch-end.ts";
import { batchMessage, countFitting } from "../wire/batch-limits.ts";
import type { FromDriver } from "../wire/driver-messages.ts";
import type { WorkerAnswer } from "../wire/messages.ts";

export interface MasterCallsParts {
  /** The name of the driver. */
  readonly driver: string;
  readonly announcer: Announcer;
  readonly slotCount: () => number;
  readonly newId: () => string;
  /** Waits for a master and then sends the message from `prepare`, which may announce to that master. */
  readonly ask: (id: string, prepare: () => FromDriver) => Promise<WorkerAnswer>;
  readonly cancel: (id: string) => void;
}

/** Runs calls through the elected master, which passes them on to its workers. */
export function createMasterCalls(parts: MasterCallsParts): CallLane<SentFunction> {
  const { driver, announcer } = parts;
  const functions = createFunctionTable((keys) => announcer.forget(keys.map(keyHere)));
  /** Adds the driver to the key of a function, because every driver counts from 0. */
  const keyHere = (key: string): string => `${driver} ${key}`;
  const bundles = new WeakMap<SentFunction, ModuleBundle | undefined>();

  const announce = (code: SentFunction): void => {
    const bundle = bundles.get(code);
    for (const broadcast of code.broadcasts) announcer.share(broadcast);
    announcer.bring(bundle);
    const broadcastIds = code.broadcasts.map((one) => one.shipment.id);
    const key = keyHere(code.key);
    announcer.announce(key, () => ({
      kind: "function",
      key,
      closures: code.bytes,
      broadcastIds,
      bundle: bundle?.hash,
    }));
  };

  const runBatch = async (id: string, batch: readonly Call<SentFunction>[]): Promise<BatchEnd> => {
    const answer = await parts.ask(id, () => {
      for (const { code } of batch) announce(code);
      const calls = batch.map(({ code, args }) => ({ key: keyHere(code.key), args }));
      return batchMessage(id, calls);
    });
    if (answer.kind === "failed") throw reviveError(answer.error);
    assert(answer.kind === "called", "calls are answered by their values");
    return batchEndOf(answer);
  };

  return {
    isSerialized: true,
    slotCount: () => Math.max(1, parts.slotCount()),
    prepare(fn) {
      const sent = functions.prepare(fn);
      if (!bundles.has(sent)) bundles.set(sent, bundleModules(sent.modules));
      return sent;
    },
    forget: (code) => functions.forget(code),
    countFitting,
    run(batch) {
      const id = parts.newId();
      return { end: runBatch(id, batch), abandon: () => parts.cancel(id) };
    },
  };
}
