import path from "node:path";
import { fetchFromMaven } from "@tutti/testkit";
import { connectSpark } from "../../../src/spark/index.ts";
import { sparkClassPath, startSpark } from "../../spark/start-spark.ts";

/** The compressions that Spark writes without native libraries of Hadoop. */
const ofText = ["none", "gzip", "bzip2", "deflate", "lz4", "snappy"];
const compressions = {
  parquet: ["none", "snappy", "gzip", "lz4", "lz4_raw", "zstd"],
  avro: ["uncompressed", "snappy", "deflate", "zstandard", "bzip2", "xz"],
  csv: ofText,
  json: ofText,
};

/** Lets Spark write the rows of a Parquet file into the directories `spark-COMPRESSION.FORMAT`. */
export async function writeWithSpark(source: string, folder: string): Promise<void> {
  const avro = fetchFromMaven("spark-avro", [{ group: "org.apache.spark", name: "spark-avro_2.13", version: "4.0.1" }]);
  const server = await startSpark({}, undefined, { classPath: sparkClassPath() + path.delimiter + avro.classPath });
  try {
    await using spark = await connectSpark(server.address);
    for (const [format, names] of Object.entries(compressions))
      for (const name of names) {
        const target = `'${folder}/spark-${name}.${format}' using ${format} options (compression '${name}', header true)`;
        await spark.sql(`insert overwrite directory ${target} select * from parquet.\`${source}\``, {}).collect();
      }
  } finally {
    await server.stop();
  }
}
