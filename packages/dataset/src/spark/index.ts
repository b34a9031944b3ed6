/**
 * Frames and RDDs on Apache Spark: the same program on a cluster, through Spark Connect.
 *
 * @module
 */
export { connectSpark, type SourceReadOptions, type Spark, type SparkOptions } from "./connect-spark.ts";
export type { SparkHeaders, SparkTls, SparkToken } from "./channel.ts";
export type { ClusterFunctions } from "./cluster-function.ts";
export type { JavaScriptOptions } from "./javascript/javascript-options.ts";
