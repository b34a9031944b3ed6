"""Functions on deltalake for the programs of the suite."""
import datetime, decimal, glob, json, os, struct, sys, uuid, zlib
import pyarrow as pa
import pyarrow.parquet as pq
from deltalake import DeltaTable, QueryBuilder, write_deltalake
from deltalake.exceptions import CommitFailedError
from pyroaring import BitMap64


def query(path, sql="select * from t", version=None, options=None):
    """Reads through deltalake's own engine, which applies deletion vectors and column mapping."""
    return pa.table(QueryBuilder().register("t", DeltaTable(path, version=version, storage_options=options)).execute(sql).read_all())


def ids(path, where="true", version=None):
    return query(path, f"select id from t where {where} order by id", version)["id"].to_pylist()


def change(table, kind, rows):
    """Runs a change of concurrent-writes.ts."""
    data = pa.table({name: pa.array([row[index] for row in rows], pa.int32()) for index, name in enumerate(["id", "amount"])})
    try:
        if kind == "compact":
            table.optimize.compact()
        elif kind == "add":
            merge = table.merge(data, "t.id = s.id", source_alias="s", target_alias="t")
            merge.when_matched_update({"amount": "t.amount + s.amount"}).when_not_matched_insert_all().execute()
        else:
            # Without a predicate, an overwrite of deltalake keeps the rows that any writer has appended meanwhile.
            write_deltalake(table, data, mode=kind, predicate="id >= 0" if kind == "overwrite" else None)
        return "acknowledged"
    except CommitFailedError:
        return "failed"


def actions(path, version):
    with open(f"{path}/_delta_log/{version:020}.json") as file:
        return [json.loads(line) for line in file if line.strip()]


def commit(path, version, lines):
    with open(f"{path}/_delta_log/{version:020}.json", "w") as file:
        file.write("\n".join(json.dumps(line) for line in lines))


def z85(data):
    digits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#"
    data += bytes(-len(data) % 4)
    words = struct.unpack(f">{len(data) // 4}I", data)
    return "".join(digits[word // 85**power % 85] for word in words for power in range(4, -1, -1))


def deletion_vector(path, rows, kind):
    """deltalake reads deletion vectors, but writes none. CRoaring encodes the bitmap."""
    bitmap = BitMap64(rows)
    bitmap.run_optimize()
    data = struct.pack("<I", 1681511377) + bitmap.serialize()
    vector = {"storageType": kind, "sizeInBytes": len(data), "cardinality": len(bitmap)}
    if kind == "i":
        return {**vector, "pathOrInlineDv": z85(data)}
    name = uuid.uuid4()
    os.makedirs(f"{path}/ab", exist_ok=True)
    file = f"{path}/ab/deletion_vector_{name}.bin"
    with open(file, "wb") as out:
        out.write(b"\x01" + struct.pack(">I", len(data)) + data + struct.pack(">I", zlib.crc32(data)))
    return {**vector, "offset": 1, "pathOrInlineDv": "ab" + z85(name.bytes) if kind == "u" else f"file://{file}"}
