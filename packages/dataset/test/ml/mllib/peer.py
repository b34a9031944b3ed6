"""Evaluates expressions with MLlib. Reads a JSON object per line: {"rows": […], "code": …}. The rows are the frame `df` of the code."""

import json
import sys

from pyspark.ml import classification, clustering, feature, regression
from pyspark.ml.linalg import Vectors
from pyspark.sql import SparkSession

builder = SparkSession.builder.master("local[1]").config("spark.ui.enabled", "false").config("spark.sql.shuffle.partitions", "1")
spark = builder.config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1").getOrCreate()
spark.sparkContext.setLogLevel("OFF")


def value_of(value):
    if isinstance(value, dict):
        return Vectors.sparse(value["size"], value["indices"], value["values"])
    if isinstance(value, list):
        return value if isinstance(value[0], str) else Vectors.dense(value)
    return float("nan" if value is None else value)


def column(stage):
    model = stage.fit(df) if hasattr(stage, "fit") else stage
    return [row[0] for row in model.transform(df).select(model.getOutputCol()).collect()]


def linear(**options):
    model = regression.LinearRegression(tol=1e-15, maxIter=1000, **options).fit(df)
    return [model.intercept, model.coefficients.toArray()[:20]]


def logistic(**options):
    model = classification.LogisticRegression(tol=1e-15, maxIter=1000, **options).fit(df)
    return [model.interceptVector, model.coefficientMatrix.toArray()[:, :20]]


def counts(**options):
    """Orders the entries by their words, because Spark's order of equally frequent words is arbitrary."""
    model = feature.CountVectorizer(inputCol="words", **options).fit(df)
    return [[count for _, count in sorted(zip(model.vocabulary, vector.toArray()))] for vector in column(model)]


def cost(**options):
    return sum(clustering.BisectingKMeans(seed=seed, **options).fit(df).summary.trainingCost for seed in range(3)) / 3


print(json.dumps({"version": spark.version}), flush=True)
for line in sys.stdin:
    query = json.loads(line)
    df = spark.createDataFrame([{name: value_of(value) for name, value in row.items()} for row in query["rows"]]).cache()
    result = eval(query["code"])
    print(json.dumps(result, default=lambda one: one.toArray() if hasattr(one, "toArray") else one.tolist()), flush=True)
    df.unpersist()
