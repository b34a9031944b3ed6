import { kinds } from "@tutti/stdx";
import { checkPartitionCount } from "../../base/check-argument.ts";
import { optionChecker, type OptionChecker } from "../../base/option-checker.ts";
import type { ActionOptions, Actions, RddCollectOptions } from "./actions.ts";
import type { PartitionerOptions } from "./pair-transformations.ts";
import type { PartitionOptions, SampleOptions, SortOptions } from "./transformations.ts";

/** Spark's names for the number of partitions. */
export const partitionAliases: Readonly<Record<string, "partitionCount">> = {
  numPartitions: "partitionCount",
  numSlices: "partitionCount",
  minPartitions: "partitionCount",
};

export const checkActionOptions: OptionChecker<ActionOptions> = optionChecker({
  signal: kinds.signal,
  timeoutMs: kinds.duration,
});

export const checkCollectOptions: OptionChecker<RddCollectOptions> = optionChecker<RddCollectOptions>(
  { rowsMax: kinds.number(0), signal: kinds.signal, timeoutMs: kinds.duration },
  { bare: "rowsMax" },
);

export type RddSaveOptions = NonNullable<Parameters<Actions<unknown>["saveAsTextFile"]>[1]>;

export const checkSaveOptions: OptionChecker<RddSaveOptions> = optionChecker<RddSaveOptions>(
  { compression: kinds.oneOf("none", "gzip", "zstd"), signal: kinds.signal, timeoutMs: kinds.duration },
  { aliases: { codec: "compression", compressionCodecClass: "compression" } },
);

export const checkSampleOptions: OptionChecker<SampleOptions> = optionChecker<SampleOptions>(
  { withReplacement: kinds.flag, seed: true },
  { bare: (value) => (typeof value === "boolean" ? "withReplacement" : "seed") },
);

export const checkSortOptions: OptionChecker<SortOptions> = optionChecker<SortOptions>(
  { ascending: kinds.flag, partitionCount: true },
  {
    bare: (value) => (typeof value === "number" && value > 1 ? "partitionCount" : "ascending"),
    aliases: partitionAliases,
    foreign: {
      descending: { use: "ascending", remedy: "use ascending: false" },
      reverse: { use: "ascending", remedy: "use ascending: false" },
    },
  },
);

export const checkPartitionerOptions: OptionChecker<PartitionerOptions> = optionChecker<PartitionerOptions>(
  { partitioner: kinds.callback },
  { bare: "partitioner", aliases: { partitionFunc: "partitioner" } },
);

const checkNames: OptionChecker<PartitionOptions> = optionChecker<PartitionOptions>(
  { partitionCount: true },
  { bare: "partitionCount", aliases: partitionAliases },
);

/** Checks the options of a function that has only `partitionCount`, and the value of that option. */
export function checkPartitionOptions(caller: string, given: PartitionOptions | undefined): PartitionOptions {
  const options = checkNames(caller, given);
  checkPartitionCount(caller, options.partitionCount);
  return options;
}
