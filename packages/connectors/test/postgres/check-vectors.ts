import assert from "node:assert/strict";
import { createContext, struct, t, vectorCosineSimilarity, vectorInnerProduct, vectorL2Distance } from "@tutti/dataset";
import { fetchFromConda } from "@tutti/testkit";
import { deltaTable } from "../../src/delta/index.ts";
import { postgresTable } from "../../src/postgres/index.ts";
import { startPostgres } from "./start-postgres.ts";

const Embedded = struct({ text: t.string, vector: t.array(t.float) });

/** Copies a Delta table of embeddings to a server with pgvector, and compares values and measures. */
export async function checkVectors(directory: string): Promise<void> {
  const { url, password, psql, close } = await startPostgres(fetchFromConda("pgvector", "0.8.1", ["postgresql=18"]));
  const tutti = createContext();
  try {
    psql(`CREATE EXTENSION vector; CREATE TABLE chunks (text text, vector vector(384)); CREATE TABLE small (id int PRIMARY KEY, v vector(2), h halfvec(2));
      CREATE ROLE reader LOGIN PASSWORD 'reader'`);
    const chunks = postgresTable({ url, password, table: "chunks" });
    const stored = tutti.read.schema(Embedded).from(deltaTable(directory)).orderBy("text");
    await stored.write.mode("append").to(chunks);
    const rows = await stored.collect();
    assert.deepEqual(await tutti.read.schema(Embedded).from(chunks).orderBy("text").collect(), rows);

    const wanted = Float32Array.from(rows[0]?.vector ?? []);
    for (const [sql, measure] of [
      ["1 - cosine_distance", vectorCosineSimilarity],
      ["inner_product", vectorInnerProduct],
      ["l2_distance", vectorL2Distance],
    ] as const) {
      const query = `SELECT text, ${sql}(vector, $1::real[]::vector) AS theirs FROM chunks`;
      const both = tutti.read.from(postgresTable({ url, password, query, parameters: [wanted] })).join(stored, "text");
      assert.equal(
        await both.withColumn("ours", measure("vector", wanted)).filter("abs(ours - theirs) < 1e-5").count(),
        rows.length,
      );
    }

    const small = postgresTable({ url, password, table: "small", upsertKey: ["id"] });
    const append = (row: object): Promise<unknown> => tutti.createDataFrame([row]).write.mode("append").to(small);
    await append({ id: 1, v: [1 / 3, 2], h: Float32Array.of(0.5, 1) });
    await append({ id: 2, v: "[3,4]" });
    for (const v of [[1], [1, null], [1, NaN]]) await assert.rejects(append({ id: 3, v }), /dimensions|NULL|NaN/);
    assert.deepEqual(
      await tutti.read
        .schema(struct({ v: t.string, h: t.array(t.double).nullable() }))
        .from(small)
        .orderBy("v")
        .collect(),
      [
        { v: "[0.33333334,2]", h: [0.5, 1] },
        { v: "[3,4]", h: null },
      ],
    );

    const paid = stored.mapAsync(() => assert.fail("called"), Embedded).write.mode("append");
    await assert.rejects(paid.to(postgresTable({ url, password: "wrong", table: "chunks" })), /password/);
    for (const table of ["chunks", "fresh"])
      await assert.rejects(
        paid.to(postgresTable({ url: url.replace("tester", "reader"), password: "reader", table })),
        /permission denied/,
      );
  } finally {
    await tutti.close();
    await close();
  }
}
