"""Prints the tables of the shop as JSON, without any code of Tutti: read-lake.py DIRECTORY"""

import json
import os
import sys

from deltalake import DeltaTable

columns = {"orders": ["id", "item", "cents"], "dead_letters": ["value"], "report": ["item", "orders", "revenue"]}
tables = {name: DeltaTable(f"{sys.argv[1]}/{name}").to_pyarrow_table(columns=own).to_pylist() for name, own in columns.items()}
print(json.dumps(tables, default=str), flush=True)
# The threads of the library can abort an orderly exit.
os._exit(0)
