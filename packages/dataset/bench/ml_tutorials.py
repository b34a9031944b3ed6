"""The side of scikit-learn for ml-tutorials.ts. Each function gets the features and the label of ml-client.py first."""

import os

import polars
from sklearn.ensemble import HistGradientBoostingClassifier, RandomForestClassifier
from sklearn.feature_extraction.text import TfidfVectorizer
from sklearn.linear_model import ElasticNet, LogisticRegression, Ridge
from sklearn.metrics import log_loss
from sklearn.naive_bayes import MultinomialNB
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder

kept = {}


def read(_features, _label, directory):
    frame = polars.read_parquet(os.path.join(directory, "*.parquet"))
    kept["x"], kept["y"] = frame["x"].to_numpy(), frame["y"].to_numpy()


def texts(_features, _label):
    model = make_pipeline(TfidfVectorizer(max_features=50_000), MultinomialNB()).fit(kept["x"], kept["y"])
    return len(model[0].vocabulary_)


def categories(_features, _label):
    model = make_pipeline(OneHotEncoder(), Ridge(alpha=1)).fit(kept["x"].reshape(-1, 1), kept["y"])
    return len(model[1].coef_)


def linear_net(features, label, penalty, share):
    lasso, ridge = penalty * share, penalty * (1 - share) / label.std()
    return ElasticNet(alpha=lasso + ridge, l1_ratio=lasso / (lasso + ridge)).fit(features, label).coef_.tolist()


def logistic_net(features, label, penalty, share):
    return LogisticRegression(C=1 / (penalty * len(label)), l1_ratio=share, solver="saga").fit(features, label).coef_[0].tolist()


def boosting(features, label):
    kept["boosted"] = HistGradientBoostingClassifier(max_depth=5, early_stopping=False).fit(features, label)
    return kept["boosted"].n_iter_


def boosting_loss(features, label):
    return log_loss(label, kept["boosted"].predict_proba(features))


def fit_forest(features, label, count):
    kept["forest"] = RandomForestClassifier(100, max_depth=10).fit(features[:count], label[:count])


def predict(features, _label, count):
    return len([kept["forest"].predict(features[row : row + 1]) for row in range(count)])
