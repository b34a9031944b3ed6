"""Writes the answers of scikit-learn for classes.long.test.ts:

pip install scikit-learn==1.9.1
python3 classes.py
"""

import json
import pathlib

import numpy as np
from sklearn import __version__
from sklearn.ensemble import RandomForestClassifier, RandomForestRegressor
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.metrics import accuracy_score, f1_score, roc_auc_score, root_mean_squared_error
from sklearn.naive_bayes import GaussianNB, MultinomialNB
from sklearn.tree import DecisionTreeClassifier, DecisionTreeRegressor

random = np.random.default_rng(11)
texts = [
    "Rain, rain and wind in the morning",
    "The train is late: wind on the line",
    "Sun in the morning, sun at noon",
    "A late train, a late bus",
    "Snow",
]
vectorizer = TfidfVectorizer(token_pattern=r"(?u)\w+")
vectors = vectorizer.fit_transform(texts).toarray()

# Few different values, so that all thresholds are candidates, and fractions in the label, so that no two splits are equally good.
rows = np.column_stack([random.integers(0, 12, 240), random.integers(0, 9, 240), random.integers(0, 15, 240)])
score = 1.3 * rows[:, 0] - 0.9 * rows[:, 1] + 0.11 * rows[:, 2] ** 1.5 + random.normal(0, 1.5, 240)
kind = np.digitize(score, [1, 8])
y = score.round(3)
counts = random.poisson(np.array([[4, 1, 1], [1, 4, 1], [2, 2, 5]])[kind])


def forest(model, seed):
    """Scores rows that the forest has not seen."""
    train, test = np.arange(240) % 3 > 0, np.arange(240) % 3 == 0
    fitted = model(n_estimators=20, max_depth=5, random_state=seed)
    if model is RandomForestClassifier:
        return roc_auc_score(kind[test] == 2, fitted.fit(rows[train], kind[train] == 2).predict_proba(rows[test])[:, 1])
    return root_mean_squared_error(y[test], fitted.fit(rows[train], y[train]).predict(rows[test]))


tree = DecisionTreeClassifier(max_depth=4, random_state=0).fit(rows, kind)
answers = {
    "version": __version__,
    "texts": texts,
    "words": vectorizer.get_feature_names_out().tolist(),
    "vectors": vectors.tolist(),
    "rows": [
        dict(zip("abcuvwyk", row))
        for row in np.column_stack([rows, counts, y, kind]).tolist()
    ],
    "normal": GaussianNB().fit(rows, kind).predict_proba(rows).tolist(),
    "counts": MultinomialNB().fit(counts, kind).predict_proba(counts).tolist(),
    "tree": tree.predict_proba(rows).tolist(),
    "treeScores": {"accuracy": accuracy_score(kind, tree.predict(rows)), "f1": f1_score(kind, tree.predict(rows), average="macro")},
    "regressionTree": DecisionTreeRegressor(max_depth=4, random_state=0).fit(rows, y).predict(rows).tolist(),
    "forestAucs": [forest(RandomForestClassifier, seed) for seed in range(10)],
    "forestErrors": [forest(RandomForestRegressor, seed) for seed in range(10)],
}
pathlib.Path(__file__).with_name("classes-answers.json").write_text(json.dumps(answers) + "\n")
