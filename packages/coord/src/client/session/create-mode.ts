import { kinds, type OptionNames } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import { CoordError } from "../../coord-error.ts";
import { createFlags } from "../../protocol/opcodes.ts";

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
const ttlMsMax = 0xff_ffff_ffff;
const ttlNames: OptionNames<Exclude<CreateMode, string>> = {
  ttlMs: kinds.required(kinds.count(1, ttlMsMax)),
  sequential: kinds.flag,
};

export function flagsOf(mode: CreateMode): number {
  if (typeof mode === "string") {
    if (Object.hasOwn(createFlags, mode)) return createFlags[mode];
    throw new CoordError("invalid-options", `mode must be one of ${modeNames.join(", ")}, got "${String(mode)}"`);
  }
  checkOptions("create: mode", mode, ttlNames);
  return mode.sequential === true ? createFlags.ttlSequential : createFlags.ttl;
}
