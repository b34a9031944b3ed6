import { fetchFromMaven } from "@tutti/testkit";
import type { S3 } from "../../../dataset/test/files/s3/start-s3.ts";

/** Settings of Spark, without their prefix `spark.`. */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

/** Returns the jars with which Spark reaches S3, Delta and PostgreSQL. */
export function lakeClassPath(): string {
  const without = ["io.netty:*", "org.slf4j:*"];
  return fetchFromMaven("spark-lake", [
    { group: "org.apache.hadoop", name: "hadoop-aws", version: "3.4.1", without: ["*:*"] },
    // These replace a bundle of 550 MB.
    ...["s3", "s3-transfer-manager"].map((name) => ({
      group: "software.amazon.awssdk",
      name,
      version: "2.29.52",
      without,
    })),
    { group: "io.delta", name: "delta-spark_2.13", version: "4.0.0", without: ["org.scala-lang:*", "org.antlr:*"] },
    { group: "org.postgresql", name: "postgresql", version: "42.7.4", without: ["*:*"] },
  ]).classPath;
}

export function lakeSettings({ address, environment }: S3): Settings {
  return {
    "sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
    "sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "sql.sources.parallelPartitionDiscovery.parallelism": 2,
    "databricks.delta.snapshotPartitions": 1,
    "hadoop.fs.s3a.endpoint": address,
    "hadoop.fs.s3a.endpoint.region": "us-east-1",
    "hadoop.fs.s3a.path.style.access": true,
    "hadoop.fs.s3a.access.key": environment["AWS_ACCESS_KEY_ID"],
    "hadoop.fs.s3a.secret.key": environment["AWS_SECRET_ACCESS_KEY"],
    "hadoop.fs.s3a.aws.credentials.provider": "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider",
  };
}
