"""Functions on pyiceberg for the programs of the suite."""
import datetime, decimal, uuid
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq
from pyiceberg import manifest, types
from pyiceberg.transforms import parse_transform
from pyiceberg.typedef import Record


def use_files(warehouse, **settings):
    from pyiceberg.catalog.memory import InMemoryCatalog

    use(InMemoryCatalog("files", warehouse=warehouse, **settings), None)


def use_rest(url):
    from pyiceberg.catalog.rest import RestCatalog

    use(RestCatalog("rest", uri=url), url)


def use(chosen, url):
    global catalog, catalog_url
    catalog, catalog_url = chosen, url
    catalog.create_namespace_if_not_exists("shop.north")


def create(schema, partitions=(), properties={}):
    table = catalog.create_table(f"shop.north.t{uuid.uuid4().hex}", schema, properties=properties)
    if partitions:
        with table.update_spec() as spec:
            for column, transform in partitions:
                spec.add_field(column, parse_transform(transform))
    return table


def append(table, rows, **options):
    table.append(pa.Table.from_pylist(rows, table.schema().as_arrow()), **options)


def options_of(table):
    return {"url": catalog_url, "table": ".".join(table.name())} if catalog_url else {"path": table.metadata_location}


class DeleteManifestWriter(manifest.ManifestWriterV2):
    def content(self):
        return manifest.ManifestContent.DELETES

    def _with_partition(self, format_version):
        """pyiceberg declares the equality ids as longs. The specification has ints, and Java reads only those."""
        ids = types.NestedField(135, "equality_ids", types.ListType(136, types.IntegerType(), True), required=False)
        fields = super()._with_partition(format_version).find_type("data_file").fields
        data_file = types.StructType(*[ids if field.field_id == ids.field_id else field for field in fields])
        return manifest.manifest_entry_schema_with_data_file(format_version, data_file)


def add_deletes(table, content, partition, columns):
    """Adds a delete file to the current snapshot. pyiceberg has no operation that writes one. Equality deletes are a list of rows."""
    snapshot, name = table.current_snapshot(), f"{table.location()}/data/{uuid.uuid4()}"
    paths = lambda row: [f"{key}.{next(iter(value))}" if isinstance(value, dict) else key for key, value in row.items()]
    keys = table.schema().select(*paths(columns[0])) if content == 2 else None
    data = pa.Table.from_pylist(columns, keys.as_arrow()) if keys else pa.table(columns)
    ids = keys and [table.schema().find_field(path).field_id for path in paths(columns[0])]
    with table.io.new_output(f"{name}.parquet").create() as out:
        pq.write_table(data, out)
    file = manifest.DataFile.from_args(
        content=content, file_path=f"{name}.parquet", file_format="PARQUET", partition=Record(*partition), record_count=len(data), equality_ids=ids,
        file_size_in_bytes=len(table.io.new_input(f"{name}.parquet")),
    )
    with DeleteManifestWriter(table.spec(), table.schema(), table.io.new_output(f"{name}.avro"), snapshot.snapshot_id, "deflate") as writer:
        writer.add_entry(manifest.ManifestEntry.from_args(status=manifest.ManifestEntryStatus.ADDED, snapshot_id=snapshot.snapshot_id, data_file=file))
    manifests = [*manifest.read_manifest_list(table.io.new_input(snapshot.manifest_list)), writer.to_manifest_file()]
    output = table.io.new_output(snapshot.manifest_list)
    with manifest.write_manifest_list(2, output, snapshot.snapshot_id, None, snapshot.sequence_number, "deflate") as writer:
        writer.add_manifests(manifests)


def is_signed(url, headers, service, region, key, secret):
    """Signs the headers of a request again with AWS's own library."""
    from botocore.auth import SigV4Auth
    from botocore.awsrequest import AWSRequest
    from botocore.credentials import Credentials

    given = headers.get("authorization", "")
    names = given.partition("SignedHeaders=")[2].split(",")[0].split(";")
    request = AWSRequest("GET", url, {name: headers[name] for name in names if name})
    request.context["timestamp"] = headers.get("x-amz-date", "")
    auth = SigV4Auth(Credentials(key, secret), service, region)
    signature = auth.signature(auth.string_to_sign(request, auth.canonical_request(request)), request)
    return f"Credential={auth.scope(request)}," in given and given.endswith(signature)
