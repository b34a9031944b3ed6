import { readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { collectWarnings, unpackStored } from "@tutti/testkit";
import { afterAll, describe, expect, test } from "vitest";
import { createContext, struct, t } from "../../src/index.ts";
import * as ml from "../../src/ml/index.ts";
import { stream } from "../../src/streaming/index.ts";

describe.each(["0.1.4.json", "0.1.10-as-0.1.4.json", "0.2.0-as-0.1.4.json"])("%s", async (sample) => {
  const stored = await unpackStored(new URL(sample, import.meta.url));
  const at = (name: string): string => path.join(stored, name);
  const tutti = createContext();
  afterAll(async () => {
    await tutti.close();
    await rm(stored, { recursive: true });
  });

  test("a stream continues after a move with its input, and knows its removed files", async () => {
    const output = { directory: at("release/checkpoint-out"), format: "json" } as const;
    const continued = async (): Promise<unknown[]> => {
      const events = stream(tutti)
        .schema(struct({ id: t.int }))
        .json(at("release/events"));
      const options = { trigger: "available-now", checkpoint: at("release/checkpoint") } as const;
      await (
        await events.writeTo(output, options)
      ).finished;
      return (await tutti.read.json(output.directory).orderBy("id").collect()).map(({ id }) => Number(id));
    };
    await writeFile(at("release/events/5.json"), '{"id":5}\n');
    expect(await continued()).toEqual([1, 2, 3, 4, 5]);
    await rename(at("removed.json"), at("release/events/2.json"));
    expect(await collectWarnings(continued)).toEqual([expect.stringContaining("2.json")]);
  });

  test("an append counts if it was committed, and not if it was killed", async () => {
    const rowsOf = async (name: string): Promise<string[]> =>
      (await tutti.read.parquet(at(name)).collect()).map(({ day, n }) => [day, n].join(" ")).sort();
    expect(await rowsOf("whole")).toEqual(["a 1", "a 2", "b 1", "b 2"]);
    expect(await rowsOf("killed")).toEqual(["a 1", "b 1"]);
    await tutti
      .createDataFrame([{ day: "a", n: 3 }])
      .write.mode("append")
      .partitionBy("day")
      .parquet(at("killed"));
    expect(await rowsOf("killed")).toEqual(["a 1", "a 3", "b 1"]);
  });

  test("models predict the same", async () => {
    const counts = { column: "words", output: "c" } as const;
    const estimators = {
      counts: ml.countVectorizer(counts),
      text: ml.createPipeline(
        ml.countVectorizer({ ...counts, isSparse: true }),
        ml.idf({ column: "c", output: "i", isSparse: true }),
        ml.normalizer({ features: ["i"], output: "u", p: 1 }),
        ml.logisticRegression({ features: ["u"], label: "odd" }),
      ),
      scaler: ml.minMaxScaler({ features: ["a", "b"], min: -1, max: 1 }),
      quantiles: ml.quantileDiscretizer({ column: "a", output: "q", bucketCount: 4 }),
      buckets: ml.createPipeline(
        ml.bucketizer({ column: "a", output: "k", splits: [-Infinity, 5, 15, Infinity] }),
        ml.linearRegression({ features: ["k", "b"], label: "y" }),
      ),
      clusters: ml.bisectingKMeans({ features: ["a", "b"], clusterCount: 3 }),
      imputer: ml.imputer({ features: ["v"], strategy: "median" }),
    };
    const rows = [
      { a: 3, b: 1, v: [1, Number.NaN], words: ["w1", "größe2", "new"] },
      { a: 17, b: 5, v: [Number.NaN, 2], words: ["w0", "w0"] },
    ];
    const models = JSON.parse(await readFile(at("models.json"), "utf8")) as Record<
      string,
      { model: unknown; answers: unknown }
    >;
    const rounded = (value: unknown): string =>
      JSON.stringify(value, (_, one: unknown) => (typeof one === "number" ? one.toPrecision(9) : one));
    for (const [name, estimator] of Object.entries(estimators)) {
      const { model: saved, answers } = models[name]!;
      const model = estimator.load(saved) as unknown as { predict(row: object): unknown };
      expect(rounded(rows.map((row) => model.predict(row))), name).toBe(rounded(answers));
    }
  });
});
