import { flatten, Flattened, unflatten, type FlatValue } from "../codec/flat-values.ts";
import { packChecked, packClasses } from "../codec/pack-classes.ts";
import { copyArguments } from "../codec/row-copier.ts";
import { estimateBytes, type TravelRules } from "../codec/serialized-values.ts";
import type { Call, CallLane } from "./call-lane.ts";
import { isThenable } from "./call-notes.ts";
import { claimTransfers, transfersOf, withTransfersOf } from "./moved.ts";
import { SharedCopies } from "./shared-copies.ts";

const none: readonly never[] = [];

/** If the copies of waiting calls take more, further calls look for copies that they can share. */
const ownBytesMax = 32 * 1024 * 1024;

/** Arguments with fewer values are never shared, because a comparison would cost more than it saves. */
const sharedValuesMin = 256;

/** The arguments of a call as they were at the call. */
export interface TakenArguments extends Pick<Call<never>, "args" | "classes" | "flatArgs" | "transfers" | "isShared"> {
  /** The size of the copy, unless it is shared. */
  readonly ownBytes: number;
}

type ArgumentRules = Pick<CallLane<never>, keyof TravelRules | "takesFlatArgs">;

/** Checks and copies the arguments beside some promises, because the program may change them during the wait. */
export function copyBeforeAwait(args: readonly unknown[], rules: TravelRules): readonly unknown[] {
  packChecked(
    args.map((arg) => (isThenable(arg) ? undefined : arg)),
    rules,
  );
  return withTransfersOf(args, copyArguments(args, transfersOf(args)));
}

/** Checks and copies the arguments of the calls of one executor. */
export class CallArguments {
  readonly #lane: ArgumentRules;
  #ownBytes = 0;
  /** Exists while the own copies are above their limit. */
  #shared: SharedCopies | undefined;

  constructor(lane: ArgumentRules) {
    this.#lane = lane;
  }

  /** The number of values above which arguments are not flattened, because they may share copies. */
  get flatValuesMax(): number {
    return this.#ownBytes > ownBytesMax ? sharedValuesMin : Infinity;
  }

  /** Pass the result to `release` when its call has ended. */
  take(given: readonly unknown[]): TakenArguments {
    if (!given.some(hasIdentity)) return takenPrimitives(given);
    const flat = this.#lane.takesFlatArgs === true ? flatten(given, this.flatValuesMax) : undefined;
    return flat === undefined ? this.takeCopies(given) : this.takeFlat(flat);
  }

  takeFlat(flat: FlatValue): TakenArguments {
    return this.#count({ args: none, flatArgs: new Flattened(flat), transfers: none, ownBytes: bytesOf(flat) });
  }

  /** Returns the same arguments as values. They take the place of the given ones for `release`. */
  unflattened(taken: TakenArguments): TakenArguments {
    if (taken.flatArgs === undefined) return taken;
    const values = unflatten(taken.flatArgs.flat) as unknown[];
    const { value: args, classes } = this.#lane.isSerialized ? packClasses(values) : { value: values };
    return { args, classes, flatArgs: undefined, transfers: none, ownBytes: taken.ownBytes };
  }

  /** Like `take`, for arguments that are not flat. */
  takeCopies(given: readonly unknown[]): TakenArguments {
    const lane = this.#lane;
    const shared = this.#ownBytes > ownBytesMax ? (this.#shared ??= new SharedCopies()) : undefined;
    // The check comes first, because a copy would hide what it rejects.
    const checked = packChecked(given, lane);
    const transfers = claimTransfers(given);

    const copies = shared?.copy(given, transfers) ?? copyArguments(given, transfers);
    const { value: args, classes } =
      lane.isSerialized && checked.classes ? packChecked(copies, lane) : { value: copies };
    const ownBytes = shared === undefined ? estimateBytes(args, new Set()) : 0;
    return this.#count({ args, classes, flatArgs: undefined, transfers, isShared: shared !== undefined, ownBytes });
  }

  /** True if the copies of all waiting calls take much memory. */
  get areLarge(): boolean {
    return this.#ownBytes > ownBytesMax;
  }

  release({ ownBytes }: Pick<TakenArguments, "ownBytes">): void {
    this.#ownBytes -= ownBytes;
    if (this.#ownBytes === 0) this.#shared = undefined;
  }

  #count(taken: TakenArguments): TakenArguments {
    this.#ownBytes += taken.ownBytes;
    return taken;
  }
}

/** Primitives need no copy. */
export function takenPrimitives(args: readonly unknown[]): TakenArguments {
  return { args, flatArgs: undefined, transfers: none, ownBytes: 0 };
}

function hasIdentity(value: unknown): boolean {
  return Object(value) === value || typeof value === "symbol";
}

function bytesOf(flat: FlatValue): number {
  let bytes = 8 * flat[0].length;
  for (let part = 1; part < flat.length; part += 1) bytes += (flat[part] as string).length;
  return bytes;
}
