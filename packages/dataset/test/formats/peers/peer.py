"""`write DIR` writes files with each peer. `read DIR FORMAT` checks the file that Tutti has written from them."""
import sys, uuid, zipfile
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
import fastavro, openpyxl, polars as pl, pyarrow as pa, pyarrow.csv, pyarrow.feather, pyarrow.parquet, python_calamine, xlsxwriter
from openpyxl.utils.datetime import CALENDAR_MAC_1904

command, folder = sys.argv[1:3]
local = datetime(1969, 12, 31, 23, 59, 59, 123456)
row = dict(id=-2**63, text="=1+1 é😀", amount=Decimal("-12.80"), day=date(1200, 3, 4), at=local.replace(tzinfo=timezone.utc), local=local,
           bytes=b"\x00\xff", list=[1.5, None], map={"a": 1}, struct={"on": True})
rows = [row, dict.fromkeys(row)] + [{**row, "id": id, "text": f"row {id}"} for id in range(20_000)]
table = pa.Table.from_pylist(rows, pa.schema(dict(
    id=pa.int64(), text=pa.string(), amount=pa.decimal128(10, 2), day=pa.date32(), at=pa.timestamp("us", "UTC"), local=pa.timestamp("us"),
    bytes=pa.binary(), list=pa.list_(pa.float64()), map=pa.map_(pa.string(), pa.int32()), struct=pa.struct({"on": pa.bool_()}))))
cells = [("id", "text", "amount", "day", "at", "on"), (1, "=1+1", 1.5, datetime(2024, 2, 29), datetime(2024, 2, 29, 8, 10, 1), True),
         (2, " é😀<&\n", None, datetime(1950, 1, 1), datetime(1999, 12, 31, 23, 59, 59, 999000), False)]


def logical(type, name, /, **more): return dict(type=type, logicalType=name, **more)
def record(name, **fields): return dict(type="record", name=name, fields=[dict(name=key, type=type) for key, type in fields.items()])


def write_avro(name, schema, values, **options):
    with open(f"{folder}/{name}.avro", "wb") as file:
        fastavro.writer(file, schema, values, **options)


def write_each():
    """Writes the rows of `plain.parquet` in each format and compression, as `WRITER-COMPRESSION.FORMAT`."""
    plain = pa.parquet.read_table(f"{folder}/plain.parquet")
    frame, each = pl.from_arrow(plain), f"{folder}/each"
    for codec in ["uncompressed", "snappy", "gzip", "brotli", "lz4", "zstd"]:
        frame.write_parquet(f"{each}/polars-{codec}.parquet", compression=codec)
        pa.parquet.write_table(plain, f"{each}/pyarrow-{codec}.parquet", compression=codec.replace("uncompressed", "none"))
    for codec in ["uncompressed", "lz4", "zstd"]:
        frame.write_ipc(f"{each}/polars-{codec}.arrow", compression=codec)
        frame.write_ipc_stream(f"{each}/polars-stream-{codec}.arrow", compression=codec)
        frame.cast({"constructor": pl.Categorical}).write_ipc(f"{each}/polars-categories-{codec}.arrow", compression=codec)
        options = pa.ipc.IpcWriteOptions(compression=None if codec == "uncompressed" else codec)
        for name, new in dict(file=pa.ipc.new_file, stream=pa.ipc.new_stream).items():
            with new(f"{each}/pyarrow-{name}-{codec}.arrow", plain.schema, options=options) as writer:
                writer.write_table(plain)
    for codec in ["uncompressed", "snappy", "deflate"]:
        frame.write_avro(f"{each}/polars-{codec}.avro", compression=codec)
    for codec, ending in dict(uncompressed="", gzip=".gz", zstd=".zst").items():
        frame.write_csv(f"{each}/polars-{codec}.csv{ending}", compression=codec)
        frame.write_ndjson(f"{each}/polars-{codec}.json{ending}", compression=codec)
        with pa.output_stream(f"{each}/pyarrow-{codec}.csv{ending}") as stream:
            pa.csv.write_csv(plain, stream)
    frame.write_json(f"{each}/polars-array.json")
    with xlsxwriter.Workbook(f"{each}/polars-deflate.excel", dict(strings_to_formulas=False)) as book:
        frame.write_excel(book)
    with zipfile.ZipFile(f"{each}/polars-deflate.excel") as source, zipfile.ZipFile(f"{each}/zip64-stored.excel", "w") as target:
        limit, zipfile.ZIP64_LIMIT = zipfile.ZIP64_LIMIT, 0
        for name in source.namelist():
            target.writestr(name, source.read(name))
    zipfile.ZIP64_LIMIT = limit


def write():
    write_each()
    for compression in ["uncompressed", "lz4", "zstd"]:
        pa.feather.write_feather(table, f"{folder}/{compression}.arrow", compression=compression, chunksize=15_000)
    with pa.ipc.new_stream(f"{folder}/stream.arrow", table.schema) as writer:
        writer.write_table(table, 7000)
    pa.feather.write_feather(pa.table(dict(
        category=pa.array(["a"]).dictionary_encode(), large=pa.array([["b"]], pa.large_list(pa.large_string())),
        view=pa.array(["longer than twelve bytes"], pa.string_view()), unsigned=pa.array([2**64 - 1], pa.uint64()),
        u32=pa.array([2**32 - 1], pa.uint32()), day=pa.array([date(2024, 1, 2)], pa.date64()), time=[time(8, 30)], span=[timedelta(seconds=-1)],
        nanos=pa.array([1000], pa.timestamp("ns")), pair=pa.array([[1, 2]], pa.list_(pa.int8(), 2)), none=[None], empty=[[]],
        wide=pa.array([Decimal("-1.5")], pa.decimal256(50, 1)))), f"{folder}/rare.arrow")

    types = dict(id="long", text="string", amount=logical("fixed", "decimal", name="money", size=5, precision=10, scale=2), day=logical("int", "date"),
                 at=logical("long", "timestamp-micros"), local=logical("long", "local-timestamp-micros"), bytes="bytes",
                 list=dict(type="array", items=["double", "null"]), map=dict(type="map", values="int"), struct=record("inner", on="boolean"))
    for codec in ["null", "deflate", "snappy", "zstandard"]:
        write_avro(codec, record("top", **{name: [type, "null"] for name, type in types.items()}), rows, codec=codec)
    rare = record("a.b.top", kind=dict(type="enum", name="kind", symbols=["x", "y"]), again="a.b.kind", either=["null", "int", "string"],
                  number=["int", "long"], time=logical("int", "time-millis"), at=logical("long", "timestamp-millis"), id=logical("string", "uuid"),
                  julian=logical("int", "date"))
    write_avro("rare", rare, [dict(kind="y", again="x", either="s", number=7, time=time(8, 30), at=1, id=uuid.UUID(int=1), julian=date(1200, 3, 11))],
               metadata={"org.apache.spark.legacyDateTime": "", "org.apache.spark.timeZone": "UTC"})

    for name in ["1900", "1904", "iso"]:
        book = openpyxl.Workbook(iso_dates=name == "iso")
        if name == "1904":
            book.epoch = CALENDAR_MAC_1904
        sheet = book.create_sheet("May & June")
        first, second = [(*one[:3], one[3].date(), *one[4:]) for one in cells[1:]]
        for one in [["Sales"], [], cells[0], first, [], second]:
            sheet.append(one)
        sheet["B4"].data_type = "s"
        book.save(f"{folder}/{name}.xlsx")
    with xlsxwriter.Workbook(f"{folder}/formulas.xlsx") as book:
        sheet = book.add_worksheet()
        sheet.write_row("B2", ["sum", "text", "error"])
        for cell, formula, result in [("B3", "=1+2", 3), ("C3", '="a"&"b"', "ab"), ("D3", "=1/0", "#DIV/0!")]:
            sheet.write_formula(cell, formula, None, result)


def read(format):
    if format == "arrow":
        ours = pa.ipc.open_file(f"{folder}/ours.arrow").read_all()
        ours.validate(full=True)
        assert ours.equals(table), ours.schema
    elif format == "avro":
        for compression, codec in dict(default="snappy", none="null", gzip="deflate", zstd="zstandard").items():
            with open(f"{folder}/ours-{compression}.avro", "rb") as file:
                reader = fastavro.reader(file)
                assert reader.codec == codec and list(reader) == rows, compression
    elif format in ("openpyxl", "calamine"):
        name, plain = f"{folder}/plain.xlsx", pl.read_parquet(f"{folder}/plain.parquet")
        found = openpyxl.load_workbook(name).active.values if format == "openpyxl" else python_calamine.load_workbook(name).get_sheet_by_index(0).to_python()
        def value(cell): return cell.date() if isinstance(cell, datetime) else None if cell == "" else cell
        for one, expected in zip(found, [tuple(plain.columns), *plain.rows()], strict=True):
            assert tuple(map(value, one)) == expected, one
    else:
        sheet = openpyxl.load_workbook(f"{folder}/ours.xlsx")["May & June"]
        assert list(sheet.values) == cells, list(sheet.values)
        assert sheet["B2"].data_type == "s"


write() if command == "write" else read(sys.argv[3])
