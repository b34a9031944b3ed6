import { kinds, type OptionNames, showValue } from "@tutti/stdx";
import { checked } from "../../client/session/call-options.ts";
import { CoordError } from "../../coord-error.ts";
import type { Lease } from "../locks/lease.ts";
import { claimNames, type ClaimOptions } from "../members/claimed-id.ts";
import { checkNodeName } from "../shared/node-name.ts";

/** The partitions, and the id and the work of a member. A taken id is treated as in `joinGroup`. */
export interface PartitionsOptions extends ClaimOptions {
  /** Unique among the members. */
  readonly id: string;
  /**
   * The names of the partitions that this member can own, without slashes. Members may list different names. The list
   * may take 400 kB as JSON.
   *
   * Or a number up to 50000, for keys that are hashed by `partitionOf`. The names are then `"0"`, `"1"` and so on. The
   * first member stores the number under the path, and a member with other partitions is rejected.
   */
  readonly partitions: readonly string[] | number;
  /** The string that `ownerOf` returns beside the id, such as an address. At most 4096 bytes. Default: empty. */
  readonly data?: string;
  /**
   * Serves one partition: it loads the state, serves until `leaving` aborts, and saves under `lease.check`. The next
   * owner starts when it has returned. If the lease is lost, `leaving` and `lease.signal` abort together.
   *
   * If it throws, or returns before `leaving` has aborted, it is reported. It starts again with a new lease, after a
   * delay that doubles from 100 ms to 10 s.
   */
  readonly run?: (partition: string, lease: Lease, leaving: AbortSignal) => unknown;
  /**
   * Time that `run` has to return after `leaving` has aborted. Default 30000. After it, the lease ends, and `run` is
   * reported with `timeout`. Only other members can own the partition until `run` has returned.
   */
  readonly drainMs?: number;
  /**
   * Called when `run` has failed, has returned early or has exceeded `drainMs`. A `run` that only throws the abort of
   * `leaving` has not failed, unless its lease is lost. Default: a warning.
   */
  readonly onError?: (error: unknown, partition: string) => void;
}

const optionNames: OptionNames<PartitionsOptions> = {
  id: true,
  partitions: true,
  data: kinds.text,
  run: kinds.callback,
  drainMs: kinds.duration,
  onError: kinds.callback,
  ...claimNames,
};

// A node holds at most 1 MB, and the stored assignment may have the names of two lists.
const countMax = 50_000;
const listBytesMax = 400_000;
/** The lock of each partition has a copy of the data. */
const dataBytesMax = 4096;

/** Returns the options with a copy of their list. Throws `invalid-options`. */
export function checkPartitionsOptions(path: string, given: PartitionsOptions): PartitionsOptions {
  const options = checked("joinPartitions", given, optionNames);
  const { id, partitions, data = "" } = options;
  const invalid = (problem: string): CoordError =>
    new CoordError("invalid-options", `joinPartitions: ${problem}`, { path });
  checkNodeName(id, "the id");
  if (Buffer.byteLength(data) > dataBytesMax)
    throw invalid(`data must have at most ${dataBytesMax} bytes, got ${Buffer.byteLength(data)}`);
  if (typeof partitions === "number" && Number.isInteger(partitions) && partitions >= 1 && partitions <= countMax)
    return options;
  if (!Array.isArray(partitions))
    throw invalid(
      `partitions must be an array of names or an integer from 1 to ${countMax}, got ${showValue(partitions)}`,
    );
  const names: readonly string[] = [...(partitions as readonly string[])];
  for (const name of names) checkNodeName(name, "partition");
  if (new Set(names).size !== names.length) throw invalid("partition names must be unique");
  const bytes = Buffer.byteLength(JSON.stringify(names));
  if (bytes > listBytesMax)
    throw invalid(
      `the names must take at most ${listBytesMax} bytes, got ${bytes}; pass a number, and hash the names with partitionOf`,
    );
  return { ...options, partitions: names };
}
