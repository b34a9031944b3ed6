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


def add_deletes(table, content, partition, columns):
    """Adds a delete file to the current snapshot. pyiceberg has no operation that writes one."""
    snapshot, data, name = table.current_snapshot(), pa.table(columns), f"{table.location()}/data/{uuid.uuid4()}"
    with table.io.new_output(f"{name}.parquet").create() as out:
        pq.write_table(data, out)
    file = manifest.DataFile.from_args(
        content=content, file_path=f"{name}.parquet", file_format="PARQUET", partition=Record(*partition), record_count=len(data), file_size_in_bytes=1
    )
    with DeleteManifestWriter(table.spec(), table.schema(), table.io.new_output(f"{name}.avro"), snapshot.snapshot_id, "deflate") as writer:
        writer.add_entry(manifest.ManifestEntry.from_args(status=manifest.ManifestEntryStatus.ADDED, snapshot_id=snapshot.snapshot_id, data_file=file))
    manifests = [*manifest.read_manifest_list(table.io.new_input(snapshot.manifest_list)), writer.to_manifest_file()]
    output = table.io.new_output(snapshot.manifest_list)
    with manifest.write_manifest_list(2, output, snapshot.snapshot_id, None, snapshot.sequence_number, "deflate") as writer:
        writer.add_manifests(manifests)
