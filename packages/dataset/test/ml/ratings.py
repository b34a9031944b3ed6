"""Writes the answers of Spark for ratings.long.test.ts:

pip install pyspark==4.3.0
python3 ratings.py
"""

import json
import pathlib

import numpy as np
import pyspark
from pyspark.ml.recommendation import ALS
from pyspark.sql import SparkSession

random = np.random.default_rng(3)
taste, kind = random.normal(0, 1, (50, 3)), random.normal(0, 1, (40, 3))
pairs = random.permutation(2000)[:600]
ratings = [
    (int(pair // 40), int(pair % 40), float(np.clip(3 + taste[pair // 40] @ kind[pair % 40] + random.normal(0, 0.3), 1, 5).round(1)))
    for pair in pairs
]
builder = SparkSession.builder.master("local[2]").config("spark.ui.enabled", "false")
spark = builder.config("spark.driver.bindAddress", "127.0.0.1").config("spark.driver.host", "127.0.0.1").getOrCreate()
spark.sparkContext.setLogLevel("OFF")
frame = spark.createDataFrame(ratings, "user int, item int, rating double").coalesce(1).cache()
rank, ridge, alpha = 4, 0.1, 0.5


def cost(seed, implicit):
    """Fits a model, and computes what it minimizes."""
    als = ALS(rank=rank, maxIter=10, regParam=ridge, seed=seed, implicitPrefs=implicit, alpha=alpha)
    model = als.fit(frame)
    users = {row.id: np.array(row.features) for row in model.userFactors.collect()}
    items = {row.id: np.array(row.features) for row in model.itemFactors.collect()}
    total = sum(ridge * (users[user] @ users[user] + items[item] @ items[item]) for user, item, _ in ratings)
    if not implicit:
        return total + sum((rating - users[user] @ items[item]) ** 2 for user, item, rating in ratings)
    known = {(user, item): rating for user, item, rating in ratings}
    for user in users:
        for item in items:
            rating = known.get((user, item), 0)
            total += (1 + alpha * rating) * ((rating > 0) - users[user] @ items[item]) ** 2
    return total


answers = {
    "version": pyspark.__version__,
    "ratings": ratings,
    "costs": [float(cost(seed, False)) for seed in range(10)],
    "countCosts": [float(cost(seed, True)) for seed in range(10)],
}
pathlib.Path(__file__).with_name("ratings-answers.json").write_text(json.dumps(answers) + "\n")
