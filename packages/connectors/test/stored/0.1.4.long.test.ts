import { rm } from "node:fs/promises";
import path from "node:path";
import { createContext, struct, t, type DataFrame, type Shape } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";
import { unpackStored } from "@tutti/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { deltaTable } from "../../src/delta/index.ts";

describe.each(["0.1.4.json", "0.1.10-as-0.1.4.json", "0.2.0-as-0.1.4.json"])("%s", async (sample) => {
  const stored = await unpackStored(new URL(sample, import.meta.url));
  const at = (name: string): string => path.join(stored, name);
  const tutti = createContext({ deltaTable, settings: { "spark.sql.warehouse.dir": at("warehouse") } });
  afterAll(async () => {
    await tutti.close();
    await rm(stored, { recursive: true });
  });

  const sql = async (text: string): Promise<string[]> =>
    (await tutti.sparkSql(text).collect()).map((row) => Object.values(row).map(String).join(" ")).sort();

  /** Continues the stream of a checkpoint, and returns all ids of its output. */
  async function continued<S extends Shape>(frame: DataFrame<S>, checkpoint: string): Promise<number[]> {
    const output = { directory: at(`${checkpoint}-out`), format: "json" } as const;
    await (
      await frame.writeTo(output, { trigger: "available-now", checkpoint: at(checkpoint) })
    ).finished;
    return (await tutti.read.json(output.directory).orderBy("id").collect()).map(({ id }) => Number(id));
  }

  test("the catalogs keep their tables, views and functions, and a stream on one continues", async () => {
    expect(await sql("SHOW CATALOGS")).toEqual(["prod", "spark_catalog"]);
    expect(await sql("SELECT * FROM prod.shop.sales")).toEqual(["1 Köln", "2 a/b"]);
    expect(await sql("SELECT * FROM prod.shop.report")).toEqual(["4"]);
    await sql("INSERT INTO prod.shop.sales VALUES (3, 'Köln')");
    expect(await continued(stream(tutti).table("prod.shop.sales").select("id"), "table-checkpoint")).toEqual([1, 2, 3]);
  });

  test("a Delta table that the release has restored is read in both versions", async () => {
    expect(await sql("SELECT * FROM prod.default.stock")).toEqual(["1"]);
    expect(await sql("SELECT * FROM prod.default.stock VERSION AS OF 1")).toEqual(["1", "2"]);
  });

  test("a stream continues from a Delta table that was moved with its checkpoint", async () => {
    const Id = struct({ id: t.int });
    const visits = deltaTable(at("visits"));
    await tutti
      .createDataFrame([{ id: 2 }], Id)
      .write.mode("append")
      .to(visits);
    expect(await continued(stream(tutti).schema(Id).from(visits), "delta-checkpoint")).toEqual([1, 2]);
  });
});
