"""Fits models of ml.bench.ts with another library: `ml-client.py spark|scikit-learn <Parquet file>`.

Has the rows in memory before its first line. Reads one JSON object per line: {"fit": "k-means", …}, {"fit": "logistic"}, {"loss": […]},
or {"case": …} for a function of ml_tutorials.py.
"""

import json
import os
import sys

sys.dont_write_bytecode = True
library, file = sys.argv[1:]


def open_spark():
    import pyspark
    from pyspark.ml.clustering import KMeans
    from pyspark.ml.feature import VectorAssembler
    from pyspark.sql import SparkSession

    builder = SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false")
    sized = builder.config("spark.driver.memory", "5g").config("spark.driver.bindAddress", "127.0.0.1")
    spark = sized.config("spark.driver.host", "127.0.0.1").getOrCreate()
    spark.sparkContext.setLogLevel("OFF")
    frame = spark.read.parquet(file)
    names = [name for name in frame.columns if name.startswith("x")]
    rows = VectorAssembler(inputCols=names, outputCol="features").transform(frame).select("features").repartition(2).cache()
    rows.count()

    def answer(query):
        model = KMeans(k=query["clusters"], maxIter=query["rounds"], tol=0, seed=query["seed"]).fit(rows)
        return {"cost": model.summary.trainingCost, "rounds": model.summary.numIter}

    return pyspark.__version__, answer, spark.sparkContext._gateway.proc.pid


def open_scikit_learn():
    import numpy as np
    import polars
    import sklearn
    import ml_tutorials
    from sklearn.linear_model import LogisticRegression
    from sklearn.metrics import log_loss

    frame = polars.read_parquet(os.path.join(file, "*.parquet"))
    names = [name for name in frame.columns if name.startswith("x")]
    features = np.ascontiguousarray(frame.select(names).to_numpy())
    label = frame["label"].to_numpy().astype(int)

    def answer(query):
        if "case" in query:
            return getattr(ml_tutorials, query["case"])(features, label, **query.get("args", {}))
        if "loss" in query:
            *coefficients, intercept = query["loss"]
            return {"loss": log_loss(label, 1 / (1 + np.exp(-(features @ coefficients + intercept))))}
        model = LogisticRegression(solver=query["solver"]).fit(features, label)
        return {"model": [*model.coef_[0].tolist(), float(model.intercept_[0])], "rounds": int(model.n_iter_[0])}

    return sklearn.__version__, answer


try:
    version, answer, *others = {"spark": open_spark, "scikit-learn": open_scikit_learn}[library]()
except ImportError as missing:
    print(json.dumps({"missing": str(missing)}), flush=True)
    sys.exit()
print(json.dumps({"version": version, "processes": [os.getpid(), *others]}), flush=True)
for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
