import { createContext } from "@tutti/dataset";
import { scratchFolder, uncheckedOptions } from "@tutti/testkit";
import { expect, test } from "vitest";
import { cassandraTable } from "../src/cassandra/index.ts";
import { deltaTable } from "../src/delta/index.ts";
import { hbaseTable } from "../src/hbase/index.ts";
import { hiveCatalog, hiveTable } from "../src/hive/index.ts";
import { icebergTable } from "../src/iceberg/index.ts";
import { mysqlTable } from "../src/mysql/index.ts";
import { postgresTable } from "../src/postgres/index.ts";

test("every function that takes options rejects an unknown one", async () => {
  const path = scratchFolder();
  const delta = deltaTable(path);
  await using tutti = createContext();
  const calls: Record<string, (unknown: never) => unknown> = {
    cassandraTable,
    hbaseTable,
    hiveCatalog,
    hiveTable,
    icebergTable,
    mysqlTable,
    postgresTable,
    deltaTable: (unknown) => deltaTable(path, unknown),
    "DeltaOperations.delete": (unknown) => delta.delete(tutti, unknown),
    "DeltaTable.exists": (unknown) => delta.exists(unknown),
    "DeltaTable.detail": (unknown) => delta.detail(unknown),
    "DeltaTable.history": (unknown) => delta.history(unknown),
    "DeltaOperations.merge": (unknown) => delta.merge(tutti.rangeFrame(1), unknown),
    "DeltaOperations.optimize": (unknown) => delta.optimize(tutti, unknown),
    "DeltaOperations.restore": (unknown) => delta.restore(tutti, unknown),
    "DeltaOperations.setProperties": (unknown) => delta.setProperties(tutti, {}, unknown),
    "DeltaOperations.update": (unknown) => delta.update(tutti, unknown),
    "DeltaOperations.vacuum": (unknown) => delta.vacuum(tutti, unknown),
    "IcebergTable.snapshots": (unknown) => icebergTable({ path }).snapshots(unknown),
  };
  const inherited = Object.keys(calls).map((name) => name.replace("DeltaOperations", "DeltaTable"));
  // Only dataset calls these.
  const opened = ["Cassandra", "Delta", "HBase", "Iceberg", "Mysql", "Postgres"].map((store) => `${store}Table.open`);
  expect(await uncheckedOptions("connectors", calls as never, [...inherited, ...opened])).toEqual([]);
});
