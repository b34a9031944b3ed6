"""Runs the queries of streams.bench.ts on Spark. Reads one JSON command per line, and prints one result per line."""

import json
import sys

from pyspark.sql import SparkSession
from pyspark.sql.functions import count, window

spark = (
    SparkSession.builder.master("local[2]")
    .config("spark.sql.shuffle.partitions", "2")
    .config("spark.driver.memory", "4g")
    .config("spark.ui.enabled", "false")
    .config("spark.sql.session.timeZone", "UTC")
    .getOrCreate()
)
spark.sparkContext.setLogLevel("OFF")


def run(command):
    latest = {}

    def keep(rows, _batch):
        for row in rows.collect():
            latest[str(row[:-1])] = row[-1]

    reader = spark.readStream.schema("at timestamp, k bigint").option("maxFilesPerTrigger", command["filesPerBatch"])
    rows = reader.parquet(command["directory"])
    keys = [window("at", "1 minute"), "k"] if command["isTimed"] else ["k"]
    writer = rows.groupBy(*keys).agg(count("*").alias("n")).writeStream.outputMode("update").foreachBatch(keep)
    query = writer.option("checkpointLocation", command["checkpoint"]).trigger(availableNow=True).start()
    query.awaitTermination()
    return sum(latest.values())


# The process of the JVM, whose CPU time counts.
print(spark.sparkContext._gateway.proc.pid, flush=True)
for line in sys.stdin:
    print(json.dumps(run(json.loads(line))), flush=True)
spark.stop()
