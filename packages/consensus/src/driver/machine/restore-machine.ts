import { ConsensusError } from "../../consensus-error.ts";
import type { Zxid } from "../../core/zxid.ts";
import type { AsyncMachine } from "./machine.ts";

/** Returns the result of a restore. Throws if it is a generator, whose body has not run. */
export function checkRestored(method: "restore" | "restoreStream", result: unknown): unknown {
  if (!Object.prototype.toString.call(result).endsWith("Generator]")) return result;
  throw new ConsensusError("machine-failed", `${method} must not be a generator; remove its *`);
}

/**
 * Calls `restoreStream`, and checks that it has read the snapshot. Otherwise the replica would continue without its
 * state.
 */
export async function restoreFromStream(
  machine: AsyncMachine,
  chunks: AsyncGenerator<Uint8Array>,
  position: Zxid,
): Promise<void> {
  const reads = { hasStarted: false, isInFlight: false };
  async function* watched(): AsyncGenerator<Uint8Array> {
    reads.hasStarted = true;
    reads.isInFlight = true;
    for await (const chunk of chunks) {
      reads.isInFlight = false;
      yield chunk;
      reads.isInFlight = true;
    }
    reads.isInFlight = false;
  }
  await checkRestored("restoreStream", machine.restoreStream?.(watched(), { position }));
  const rule = "restoreStream must resolve after it has read the chunks";
  if (reads.isInFlight) throw new ConsensusError("machine-failed", `${rule}, but its last read has not succeeded`);
  if (!reads.hasStarted && (await chunks.next()).done !== true)
    throw new ConsensusError("machine-failed", `${rule}, but it has read none`);
}
