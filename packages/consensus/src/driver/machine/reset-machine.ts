import { copyBytes, messageOf, warnLate } from "@tutti/stdx";
import { ConsensusError } from "../../consensus-error.ts";
import type { ResetMark } from "../../log/reset-mark.ts";
import { isPromise } from "./call-machine.ts";
import type { AsyncMachine } from "./machine.ts";
import { isSynchronous, readChunks } from "../snapshots/read-chunks.ts";

const rule = "openReplica: restore([]) must load the initial state";

/**
 * Gives the machine its initial state, because it may keep data outside the process.
 *
 * A synchronous `restore` that evidently mishandles an empty list fails the start. Earlier releases accepted that, and
 * their logs begin with the state of the constructor. For these, the machine gets that state back, and the result is
 * `kept`.
 */
export async function resetMachine(
  machine: AsyncMachine,
  {
    isNeeded,
    isLogEmpty,
    mark,
  }: { readonly isNeeded: boolean; readonly isLogEmpty: boolean; readonly mark: ResetMark },
): Promise<"reset" | "kept"> {
  if (machine.restoreStream !== undefined) {
    await machine.restoreStream(readChunks(machine, []), { position: 0n });
    return "reset";
  }
  const before = await stateOf(machine);
  let restoring: unknown;
  let failure: string | undefined;
  try {
    if (machine.restore === undefined) throw new Error("the machine has no restore");
    restoring = machine.restore([]);
  } catch (thrown) {
    failure = messageOf(thrown);
    if (isNeeded || isLogEmpty || (await mark.isSet()))
      throw new ConsensusError("machine-failed", `${rule}, but failed: ${failure}`, { cause: thrown });
    const effect = "a state that outlives the process gets its transactions twice";
    warnLate("TUTTI_OPERATION", `${rule}, but failed (${failure}); ${effect}`);
  }
  if (isPromise(restoring)) {
    await Promise.resolve(restoring).catch((thrown: unknown) => {
      throw ConsensusError.from(thrown, "machine-failed");
    });
    return "reset";
  }
  if (before === undefined) return "reset";
  const after = await stateOf(machine);
  if (after !== undefined && isSame(before, after)) {
    if (failure === undefined && !(await mark.isSet())) await mark.set();
    return "reset";
  }
  // A state that outlived the process looks the same as an initial state that `restore` has lost. Only the mark tells
  // them apart.
  if (failure === undefined && after !== undefined && !isLogEmpty && (await mark.isSet())) return "reset";
  const remedy = "if that state is kept on disk, remove it before the start";
  if (isLogEmpty) {
    const problem = "but its result differs from the state that the machine had before";
    throw new ConsensusError(
      "machine-failed",
      `${rule}, ${problem}; let the constructor create the same state, or, ${remedy}`,
    );
  }
  if (failure === undefined) {
    const effect = "the machine keeps the state that it had before, and the log is applied to it";
    warnLate("TUTTI_OPERATION", `${rule}, but changed it; ${effect}; ${remedy}`);
  }
  await machine.restore?.(before);
  return "kept";
}

/** Returns a copy of the state. undefined if it may be large, or cannot be read at once. */
async function stateOf(machine: AsyncMachine): Promise<Uint8Array[] | undefined> {
  if (machine.view !== undefined || machine.storedPosition !== undefined) return undefined;
  try {
    const chunks = machine.snapshot?.();
    if (isPromise(chunks)) await chunks;
    if (chunks === undefined || !isSynchronous(chunks)) return undefined;
    const copies = Array.from(chunks, (chunk) => (chunk instanceof Uint8Array ? copyBytes(chunk) : undefined));
    return copies.every((copy) => copy !== undefined) ? copies : undefined;
  } catch {
    // The first real snapshot reports the error.
    return undefined;
  }
}

function isSame(left: readonly Uint8Array[], right: readonly Uint8Array[]): boolean {
  return (
    left.length === right.length &&
    left.every((chunk, index) => {
      const other = right[index];
      return chunk.length === other?.length && chunk.every((byte, at) => byte === other[at]);
    })
  );
}
