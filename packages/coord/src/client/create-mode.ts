import { checkFlag, checkOptions, type OptionNames, showValue } from "@tutti/stdx";
import { CoordError } from "../coord-error.ts";
import { createFlags } from "../protocol/opcodes.ts";

/**
 * The kind of a new node. With `ttlMs`, the server deletes the node after it had no children and no change for that
 * time.
 */
export type CreateMode =
  | "persistent"
  | "persistentSequential"
  | "ephemeral"
  | "ephemeralSequential"
  | "container"
  | { readonly ttlMs: number; readonly sequential?: boolean };

const modeNames = ["persistent", "persistentSequential", "ephemeral", "ephemeralSequential", "container"];
const ttlNames: OptionNames<Exclude<CreateMode, string>> = { ttlMs: true, sequential: true };
const ttlMsMax = 0xff_ffff_ffff;

export function flagsOf(mode: CreateMode): number {
  if (typeof mode === "string") {
    if (Object.hasOwn(createFlags, mode)) return createFlags[mode];
    throw new CoordError("invalid-options", `mode must be one of ${modeNames.join(", ")}, got "${String(mode)}"`);
  }
  checkOptions("create: mode", mode, ttlNames);
  checkFlag("create: mode.sequential", mode.sequential, { isExact: true });
  if (!Number.isInteger(mode.ttlMs) || mode.ttlMs < 1 || mode.ttlMs > ttlMsMax) {
    throw new CoordError(
      "invalid-options",
      `ttlMs must be an integer from 1 to ${ttlMsMax}, got ${showValue(mode.ttlMs)}`,
    );
  }
  return mode.sequential === true ? createFlags.ttlSequential : createFlags.ttl;
}
