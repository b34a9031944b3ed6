import type { Executor } from "@tutti/runtime";
import { kinds, problemsOfValues } from "@tutti/stdx";
import { checkPartitionCount } from "./base/check-argument.ts";
import { DatasetError, invalidArgument } from "./base/dataset-error.ts";
import type { FrameEngineOptions, PartitionedOptions } from "./embedded-engine.ts";
import { shorten } from "./base/shorten.ts";

interface EngineOptions {
  readonly timeZone?: string;
  readonly sqlReadsFiles?: boolean;
  readonly engineMemoryBytesMax?: number;
  readonly engineThreads?: number;
  readonly spillDirectory?: string;
  readonly partitionedPlans?: PartitionedPlans;
  readonly partitionCount?: number;
  readonly partitionedBytesMin?: number;
  readonly broadcastBytesMax?: number;
  readonly skewedRowsMin?: number;
}

/** See {@link ContextOptions.partitionedPlans}. */
export type PartitionedPlans = "auto" | "always" | "never";

const threadsMax = 1024;
const memoryBytesMin = 16 * 1024 * 1024;
const threshold = kinds.number(0);
const numberKinds = {
  engineThreads: kinds.count(1, threadsMax),
  engineMemoryBytesMax: kinds.finite(kinds.number(memoryBytesMin)),
  partitionedBytesMin: threshold,
  broadcastBytesMax: threshold,
  skewedRowsMin: threshold,
};

/** Checks the options of a context that concern the engine, and fills in their defaults. */
export function engineSettings(options: EngineOptions, executor: () => Executor): FrameEngineOptions {
  const {
    sqlReadsFiles = false,
    engineMemoryBytesMax: memoryBytesMax,
    engineThreads: threads,
    spillDirectory,
  } = options;
  const timeZone = timeZoneOf(options.timeZone ?? "UTC");
  const partitioned = partitionedOf(options, executor);
  const problems = problemsOfValues(options, numberKinds);
  if (problems.length > 0) throw invalidArgument(problems.join("; "));
  const limits =
    (memoryBytesMax ?? threads ?? spillDirectory) === undefined
      ? undefined
      : { memoryBytesMax, threads, spillDirectory };
  return { timeZone, sqlReadsFiles, limits, partitioned, isRemote: executor().isRemote };
}

function partitionedOf(
  {
    partitionedPlans: mode = "auto",
    partitionCount,
    partitionedBytesMin = 1024 ** 3,
    broadcastBytesMax = 10 * 1024 ** 2,
    skewedRowsMin = 500_000,
  }: EngineOptions,
  executor: () => Executor,
): PartitionedOptions | undefined {
  if (!["auto", "always", "never"].includes(mode))
    throw new DatasetError(
      "invalid-argument",
      `partitionedPlans must be "auto", "always" or "never", got ${shorten(mode)}`,
    );
  checkPartitionCount("createContext", partitionCount);
  return mode === "never"
    ? undefined
    : { mode, executor, partitionCount, bytesMin: partitionedBytesMin, broadcastBytesMax, skewedRowsMin };
}

/**
 * Returns the engine's name of a zone. It knows offsets of whole hours only, under names such as `Etc/GMT-2` for
 * `+02:00`.
 */
export function timeZoneOf(given: string): string {
  // The first use of Intl loads its data.
  if (given === "UTC") return given;
  const offset = /^(?:UTC|GMT|UT)?([+-])(\d{1,2})(?::?(\d{2}))?$/.exec(given);
  if (offset !== null) {
    const [, sign, hours, minutes = "00"] = offset;
    const count = Number(hours);
    if (minutes === "00" && count <= (sign === "+" ? 14 : 12))
      return count === 0 ? "UTC" : `Etc/GMT${sign === "+" ? "-" : "+"}${count}`;
    throw new DatasetError(
      "invalid-argument",
      `a timeZone offset must be a whole number of hours from -12 to +14, got ${shorten(given)}; use a name such as Asia/Kolkata`,
    );
  }
  try {
    new Intl.DateTimeFormat("en", { timeZone: given });
    return given === "Z" ? "UTC" : given;
  } catch (thrown) {
    throw new DatasetError(
      "invalid-argument",
      `unknown time zone ${shorten(given)}; use an IANA name such as Europe/Berlin`,
      {
        cause: thrown,
      },
    );
  }
}
