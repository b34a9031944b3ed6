import { writeFile } from "node:fs/promises";
import path from "node:path";
import { Readable } from "node:stream";
import {
  collectWarnings,
  functionsWithOptions,
  uncheckedArguments,
  uncheckedOptions,
  type CallWithOptions,
} from "@tutti/testkit";
import { openTopics } from "@tutti/topics";
import { afterAll, describe, expect, test } from "vitest";
import * as dataset from "../src/index.ts";
import { StreamingContext } from "../src/dstream/index.ts";
import { createGraph } from "../src/graph/index.ts";
import {
  col,
  createContext,
  fromJson,
  interval,
  struct,
  t,
  timeWindow,
  toJson,
  checkSqlScript,
  printReader,
} from "../src/index.ts";
import { avro, kafkaSink, kafkaSource, readKafka, writeKafka } from "../src/kafka/index.ts";
import { Job, mapReduce } from "../src/mapreduce/index.ts";
import * as ml from "../src/ml/index.ts";
import { connectSpark } from "../src/spark/index.ts";
import { memorySink, stream, streamRows } from "../src/streaming/index.ts";
import { storage } from "../src/tables/index.ts";
import { removeIfEmpty } from "../src/internal.ts";
import { znodeSink, znodeSource } from "../src/znodes/index.ts";
import { openWithFolder } from "./open-with-folder.ts";
import { playServer } from "./spark/played-server.ts";
import { openWarehouse } from "./warehouse/open-warehouse.ts";

const { tutti, directory } = await openWithFolder();
const servers = await openTopics();
await servers.openTopic("rows");
const sparkServer = await playServer({});
const spark = await connectSpark(sparkServer.address);
afterAll(async () => {
  await spark.close();
  await sparkServer.close();
  await servers.close();
});

const file = path.join(directory, "rows.txt");
await writeFile(file, "a\n");
let outputCount = 0;
const output = (): string => path.join(directory, `output-${(outputCount += 1)}`);

const rows = [1, 2, 3, 4].map((x) => ({ x, y: x % 2, name: `n${x}`, words: ["a"] }));
const frame = tutti.createDataFrame(rows);
const numbers = tutti.parallelize([1, 2], { partitionCount: 1 });
const pairs = numbers.map((one) => [one, one] as const);
const edges = tutti.parallelize([{ source: 1, target: 2 }]);
const reader = stream(tutti).schema(struct({ n: t.int }));
const first = (value: unknown): unknown => value;
const nothing = (): void => undefined;
const labeled = { features: ["x"], label: "y" };
const named = { column: "name", output: "out" };

/** Calls a function as a program without types does, and waits for its whole result. */
async function call(owner: object, name: string, ...args: readonly unknown[]): Promise<unknown> {
  const result: unknown = await Reflect.apply(Reflect.get(owner, name) as () => unknown, owner, args);
  if (typeof result !== "object" || result === null || !("next" in result)) return result;
  const items: unknown[] = [];
  for await (const item of result as AsyncIterableIterator<unknown>) items.push(item);
  return items;
}

function endedStream(): object {
  const queue = reader.queue();
  queue.end();
  return queue.frame;
}

async function runStream(options: unknown, target: unknown = memorySink()): Promise<void> {
  const query = (await call(endedStream(), "writeTo", target, options)) as { readonly finished: Promise<void> };
  await query.finished;
}

type Calls = Readonly<Record<string, CallWithOptions>>;

/** Calls the methods that the API report lists for `type`. `leading` has the arguments before the options, if there are any. */
function methodsOf(
  type: string,
  ownerOf: (name: string) => object,
  leading: Readonly<Record<string, readonly unknown[]>> = {},
): Calls {
  const names = functionsWithOptions("dataset").filter((name) => name.startsWith(`${type}.`));
  const callOf =
    (method: string): CallWithOptions =>
    (unknown) =>
      call(ownerOf(method), method, ...(leading[method] ?? []), unknown);
  return Object.fromEntries(names.map((name) => [name, callOf(name.slice(type.length + 1))]));
}

/** Calls functions whose options have required fields. */
function functionsOf(owner: object, required: Readonly<Record<string, readonly unknown[]>>): Calls {
  const callOf =
    (name: string, args: readonly unknown[]): CallWithOptions =>
    (unknown) =>
      call(owner, name, ...args.slice(0, -1), { ...(args.at(-1) as object), ...unknown });
  return Object.fromEntries(Object.entries(required).map(([name, args]) => [name, callOf(name, args)]));
}

const each = (names: string, args: () => readonly unknown[]): Record<string, readonly unknown[]> =>
  Object.fromEntries(names.split(" ").map((name) => [name, args()]));

function rddCalls(type: string): Calls {
  const functions = { add: first, merge: first };
  return methodsOf(
    type,
    (name) => (/Key|[jJ]oin|cogroup|lookup|AsMap|[pP]artition(By|And)/.test(name) ? pairs : numbers),
    {
      ...each("aggregate treeAggregate aggregateByKey", () => [0, functions]),
      ...each("checkpoint saveAsJson saveAsObjectFile saveAsTextFile", () => [output()]),
      ...each("fold foldByKey", () => [0, first]),
      ...each("foreach foreachPartition reduce treeReduce reduceByKey reduceByKeyLocally groupBy sortBy", () => [
        first,
      ]),
      ...each("histogram lookup take sample partitionBy repartitionAndSortWithinPartitions", () => [1]),
      ...each("takeOrdered takeSample top", () => [1, undefined]),
      ...each("cogroup join leftOuterJoin rightOuterJoin fullOuterJoin subtractByKey intersection subtract", () => [
        pairs,
      ]),
      combineByKey: [{ create: first, ...functions }],
    },
  );
}

function frameCalls(): Calls {
  const texts = frame.select("name");
  // The engine of this process has no tables, but the check of the options comes first.
  const toTable =
    (name: string): CallWithOptions =>
    (unknown) =>
      call(texts.write, name, "sales", unknown);
  return {
    ...methodsOf("DataFrame", () => texts, {
      ...each("foreach foreachPartition", () => [nothing]),
      ...each("head tail take", () => [1]),
      toLocal: [tutti],
      unionByName: [texts],
      unpivot: [[], ["name"]],
    }),
    "DataFrame.printSchema": (unknown) => frame.printSchema({ print: nothing, ...unknown }),
    "DataFrame.show": (unknown) => frame.show({ print: nothing, ...unknown }),
    "DataFrame.mapAsync": (unknown) => frame.mapAsync(() => ({ n: 1 }), struct({ n: t.int }), unknown),
    "DataFrame.mapBatches": (unknown) => frame.mapBatches(() => [], struct({ n: t.int }), unknown),
    "DataFrame.mapBatchesAsync": (unknown) => frame.mapBatchesAsync(async () => [], struct({ n: t.int }), unknown),
    "DataFrame.writeTo": (unknown) => runStream(unknown),
    ...methodsOf(
      "FrameReader",
      () => tutti.read,
      each("csv json parquet text excel arrow avro", () => [file]),
    ),
    ...methodsOf(
      "FrameWriter",
      () => texts.write,
      each("csv json parquet text excel arrow avro", () => [output()]),
    ),
    "FrameWriter.insertInto": toTable("insertInto"),
    "FrameWriter.saveAsTable": toTable("saveAsTable"),
    ...methodsOf("FrameStatistics", () => frame.stat, {
      ...each("corr cov", () => ["x", "y"]),
      crosstab: ["name", "name"],
      approxQuantile: ["x", [0.5]],
      freqItems: [["x"], 0.5],
    }),
    "Gaps.drop": (unknown) => frame.na.drop(unknown),
    ...functionsOf({ interval, timeWindow }, { interval: [{}], timeWindow: [col("at"), "1 hour", {}] }),
  };
}

function dstreamCalls(): Calls {
  const pairs = new StreamingContext(tutti, { everyMs: 1 }).queueStream([]);
  return methodsOf("DStream", () => pairs, {
    ...each("cogroup join leftOuterJoin rightOuterJoin fullOuterJoin", () => [pairs]),
    ...each("countByValueAndWindow groupByKeyAndWindow", () => [1, 1]),
    combineByKey: [{ create: first, add: first, merge: first }],
    reduceByKey: [first],
    reduceByKeyAndWindow: [first, 1, 1],
  });
}

function streamCalls(): Calls {
  const kafka = { servers, topic: "rows" };
  return {
    ...methodsOf(
      "StreamReader",
      () => reader,
      each("csv json parquet text table", () => [directory]),
    ),
    "StreamReader.rate": (unknown) => reader.rate({ rowsPerSecond: 1, ...unknown }),
    "StreamReader.socket": (unknown) => reader.socket({ host: "127.0.0.1", port: 1, ...unknown }),
    streamRows: (unknown) =>
      streamRows(stream(tutti).rate({ rowsPerSecond: 1 }), { trigger: "available-now", ...unknown }).next(),
    "writeTo's closeWindows": (unknown) => runStream({ closeWindows: { atEnd: false, ...unknown } }),
    "writeTo's trigger": (unknown) => runStream({ trigger: { everyMs: 1, ...unknown } }),
    "writeTo's target": (unknown) => runStream({}, { directory: output(), ...unknown }),
    StreamingContext: (unknown) => new StreamingContext(tutti, { everyMs: 1, ...unknown }),
    "StreamingContext.stop": (unknown) => new StreamingContext(tutti, { everyMs: 1 }).stop(unknown),
    ...dstreamCalls(),
    ...functionsOf(
      { avro, kafkaSink, kafkaSource, readKafka, writeKafka, znodeSink, znodeSource },
      {
        ...each("kafkaSink kafkaSource", () => [kafka]),
        avro: [struct({ n: t.int }), {}],
        readKafka: [tutti, kafka],
        writeKafka: [frame, kafka],
        znodeSink: [{}, "/rows", { name: String }],
        znodeSource: [{}, "/rows", {}],
      },
    ),
  };
}

function graphCalls(): Calls {
  const graph = createGraph({ edges });
  const messages = { send: nothing, merge: first };
  return {
    createGraph: (unknown) => createGraph({ edges, ...unknown }),
    ...methodsOf("Graph", () => graph, { aggregateMessages: [messages], degrees: ["in"] }),
    // Labels on a single edge oscillate, which is a second warning.
    "Graph.labelPropagation": (unknown) =>
      createGraph({ edges: edges.map(() => ({ source: 1, target: 1 })) }).labelPropagation(unknown),
    "Graph.pregel": (unknown) => graph.pregel({ ...messages, start: first, update: first, ...unknown }),
    "Graph.bfs": (unknown) => graph.bfs({ from: [1], to: [1], ...unknown }),
    "Graph.shortestPaths": (unknown) => graph.shortestPaths({ from: [1], ...unknown }),
  };
}

const estimators: Readonly<Record<string, readonly [options: object]>> = {
  als: [{ user: "x", item: "x", rating: "y", rank: 1 }],
  bisectingKMeans: [{ features: ["x"], clusterCount: 1 }],
  countVectorizer: [{ column: "words", output: "out" }],
  decisionTreeClassifier: [labeled],
  decisionTreeRegressor: [labeled],
  gradientBoostingClassifier: [{ ...labeled, treeCount: 1 }],
  gradientBoostingRegressor: [{ ...labeled, treeCount: 1 }],
  idf: [{ column: "x", output: "out" }],
  imputer: [{ features: ["x"] }],
  kMeans: [{ features: ["x"], clusterCount: 1 }],
  linearRegression: [labeled],
  logisticRegression: [{ ...labeled, ridge: 1 }],
  minMaxScaler: [{ features: ["x"] }],
  naiveBayes: [{ ...labeled, distribution: "counts" }],
  oneHotEncoder: [named],
  pca: [{ features: ["x"], output: "out", componentCount: 1 }],
  quantileDiscretizer: [{ column: "x", output: "out" }],
  randomForestClassifier: [{ ...labeled, treeCount: 1 }],
  randomForestRegressor: [{ ...labeled, treeCount: 1 }],
  standardScaler: [{ features: ["x"] }],
  stringIndexer: [named],
  tfIdf: [{ column: "words", output: "out" }],
};

/** Passes the options of `fit` on to a real estimator, and ignores the rows of the fold, which may be none. */
const candidate = {
  fit: (_: unknown, options: ml.FitOptions) => ml.standardScaler({ features: ["x"] }).fit(frame, options),
};
const validation = { candidates: [candidate], evaluate: async () => 1, foldCount: 2 };

function mlCalls(): Calls {
  const fits = Object.entries(estimators).map(([name, [options]]): [string, CallWithOptions] => [
    `${name}.fit`,
    async (unknown) => await call((await call(ml, name, options)) as object, "fit", frame, unknown),
  ]);
  return {
    ...Object.fromEntries(fits),
    "Estimator.fit": (unknown) => ml.createPipeline(ml.standardScaler({ features: ["x"] })).fit(frame, unknown),
    ...functionsOf(ml, {
      ...estimators,
      crossValidate: [frame, validation],
      ...each("evaluateClasses evaluateRegression", () => [frame, { label: "y", prediction: "y" }]),
      evaluateClassification: [frame, { label: "y", probability: "y" }],
      ...each("tokenizer stopWordsRemover nGrams hashingTf", () => [named]),
      trainTestSplit: [frame, {}],
      ...each("vectorAssembler normalizer", () => [{ features: ["x"], output: "out" }]),
      bucketizer: [{ ...named, splits: [0, 1, 2] }],
    }),
  };
}

function otherCalls(): Calls {
  class Idle {
    map(): void {}
    reduce(): void {}
  }
  const connect = async (options: object): Promise<void> =>
    await (await connectSpark(sparkServer.address, options)).close();
  return {
    checkSqlScript: (unknown) => checkSqlScript("", unknown),
    createContext: (unknown) => createContext(unknown).close(),
    printReader: (unknown) => printReader(import.meta.filename, unknown),
    ...methodsOf("Context", () => tutti, {
      ...each("parquetRows textFile wholeTextFiles", () => [file]),
      runSqlScript: [""],
      parallelize: [[1]],
      range: [1],
    }),
    mapReduce: (unknown) =>
      mapReduce(tutti, { input: numbers, map: nothing, reduce: nothing, output: output(), ...unknown }),
    Job: (unknown) => new Job({ input: numbers, mapper: Idle, reducer: Idle, output: output(), ...unknown }).run(tutti),
    fromJson: (unknown) => frame.select(fromJson(col("name"), t.array(t.int), unknown)),
    toJson: (unknown) => frame.select(toJson("words", unknown)),
    connectSpark: connect,
    // The server has no TLS, so the connection fails after the check.
    "connectSpark's tls": (unknown) => connect({ tls: unknown, reconnectMs: 0 }),
    "Storage.chunks": (unknown) => Readable.from(storage.chunks(import.meta.filename, unknown)).toArray(),
    "Storage.create": (unknown) => storage.create(path.join(directory, "created"), "", unknown),
    "Storage.list": (unknown) => storage.list(directory, unknown),
    "Storage.makeDirectory": (unknown) => storage.makeDirectory(directory, unknown),
    "Storage.read": (unknown) => storage.read(import.meta.filename, unknown),
    "Storage.remove": (unknown) => storage.remove(path.join(directory, "created"), unknown),
    removeIfEmpty: (unknown) => removeIfEmpty(path.join(directory, "created"), unknown),
    "Storage.stat": (unknown) => storage.stat(directory, unknown),
    ...methodsOf("FrameSource", () => tutti, { runSqlScript: [""] }),
    ...methodsOf("Spark", () => spark, {
      ...each("parquetRows textFile wholeTextFiles", () => [file]),
      runSqlScript: [""],
      parallelize: [[1]],
      range: [1],
    }),
    ...methodsOf("Catalog", () => openWarehouse().tutti.catalog, {
      ...each("hasDatabase hasTable tables", () => ["default"]),
      databases: [undefined],
    }),
    "Catalog.columns": (unknown) => (frame.createOrReplaceTempView("v"), tutti.catalog.columns("v", unknown)),
    "Spark.load": (unknown) => spark.load("orc", "rows", unknown),
  };
}

test("every function with options rejects an unknown option", async () => {
  const calls: Calls = {
    ...rddCalls("Rdd"),
    ...rddCalls("Actions"),
    ...rddCalls("Transformations"),
    ...rddCalls("PairTransformations"),
    ...frameCalls(),
    ...streamCalls(),
    ...graphCalls(),
    ...mlCalls(),
    ...otherCalls(),
  };
  const ofOtherPackages = [
    "registerClass",
    "EmbeddedTopics.openProducer",
    "EmbeddedTopics.openTopic",
    "ZnodeClient.delete",
    "ZnodeClient.watch",
    "ZnodeTransaction.delete",
    "ZnodeTransaction.set",
  ];
  // Their objects hold values by column, required fields or a batch, not options.
  const withoutOptions = [
    "Gaps.fill",
    "udaf",
    "sourceContract",
    "TableSource.open",
    "KafkaSink.write",
    "SparkTable.open",
    "SparkWriter.sqlOf",
    "ZnodeSink.write",
  ];
  expect(await uncheckedOptions("dataset", calls, [...ofOtherPackages, ...withoutOptions])).toEqual([]);
});

const withSetting = (key: string, value: string) => createContext({ settings: { [key]: value } }).close();

test("a setting that only tunes Spark is no mistake, also if it ends like one that applies", async () => {
  for (const key of ["spark.io.compression.codec", "spark.sql.orc.compression.codec", "spark.sql.shuffle.partitions"])
    await expect(withSetting(key, "1")).resolves.toBeUndefined();
});

test("a stage that was saved with a number for a flag loads", async () => {
  const stage = ml.hashingTf({ ...named, isNormalized: true });
  const saved = { ...(JSON.parse(JSON.stringify(stage)) as object), isNormalized: 1 };
  expect(JSON.stringify(await call(stage, "load", saved))).toBe(JSON.stringify(stage));
});

describe("a mistake in a call is an error", () => {
  test.each<[string, () => unknown]>([
    ["writeTo has no option checkpointLocation (use checkpoint)", () => runStream({ checkpointLocation: output() })],
    ["writeTo has no option outputMode (use mode)", () => runStream({ outputMode: "update" })],
    ["checkpoint (pass checkpoint in the second argument)", () => runStream({}, { directory, checkpoint: output() })],
    ["{ on: function }, got 'once'", () => runStream({ trigger: "once" })],
    [
      "got { processingTime: '1 second' }; use { everyMs }",
      () => runStream({ trigger: { processingTime: "1 second" } }),
    ],
    ["{ on: function }, got { everyMs: '10' }", () => runStream({ trigger: { everyMs: "10" } })],
    [
      'prefer must be "highest" or "lowest", got "max"',
      () => call(ml, "crossValidate", frame, { ...validation, prefer: "max" }),
    ],
    [
      "linearRegression has no option regParam (use penalty",
      () => call(ml, "linearRegression", { ...labeled, regParam: 1 }),
    ],
    [
      "logisticRegression has no option regParam (use penalty",
      () => call(ml, "logisticRegression", { ...labeled, regParam: 1 }),
    ],
    ["als has no option regParam (use ridge)", () => call(ml, "als", { regParam: 1 })],
    [
      "decisionTreeRegressor has no option maxDepth (use depthMax)",
      () => call(ml, "decisionTreeRegressor", { ...labeled, maxDepth: 2 }),
    ],
    [
      "randomForestClassifier has no option maxDepth (use depthMax)",
      () => call(ml, "randomForestClassifier", { ...labeled, maxDepth: 2 }),
    ],
    ["max_depth (use depthMax)", () => call(ml, "decisionTreeRegressor", { ...labeled, max_depth: 2 })],
    ["checkpoint_location (use checkpoint)", () => runStream({ checkpoint_location: output() })],
    ["checkpointDir (use checkpoint)", () => runStream({ checkpointDir: output() })],
    ["checkPoint (use checkpoint)", () => runStream({ checkPoint: output() })],
    ["na.fill: columns must be an array", () => call(frame.na, "fill", "q", { subset: ["name"] })],
    ["na.drop: columns must be an array", () => call(frame.na, "drop", { columns: "name" })],
    ["mapReduce: reduce: expected a function", () => call({ mapReduce }, "mapReduce", tutti, { map: nothing })],
    ['threads must be an integer from 0 to 1024, got "1"', async () => createContext({ threads: "1" as never })],
    ['sortBy: ascending must be a boolean, got "desc"', () => call(numbers, "sortBy", first, { ascending: "desc" })],
    ["read.csv has no option sep (use separator)", () => call(tutti.read, "csv", file, { sep: ";" })],
    ["read.csv: the options must be an object, got a string", () => call(tutti.read, "csv", file, "b.csv")],
    [
      "stream(…).csv has no option maxFilesPerTrigger (use filesPerBatch)",
      () => call(reader, "csv", directory, { maxFilesPerTrigger: 1 }),
    ],
    ["write.csv has no option mode (call write.mode(…))", () => call(frame.write, "csv", output(), { mode: "append" })],
    [
      "writeTo has no option outputMode (use mode) or queryName",
      () => runStream({ outputMode: "update", queryName: "q", mode: "update" }),
    ],
    ['got "min"', () => call(ml, "crossValidate", frame, { ...validation, prefer: "min" })],
    ["linearRegression has no option regParam", () => call(ml, "linearRegression", { ...labeled, regParam: 0 })],
    [
      "logisticRegression has no option regParam",
      () => call(ml, "logisticRegression", { ...labeled, regParam: 1, ridge: 1 }),
    ],
    [
      "decisionTreeClassifier has no option maxDepth",
      () => call(ml, "decisionTreeClassifier", { ...labeled, maxDepth: 5 }),
    ],
    [
      "kMeans has no option maxIter (use rounds)",
      () => call(ml, "kMeans", { features: ["x"], clusterCount: 1, maxIter: 1 }),
    ],
    [
      "pageRank has no option resetProbability (use damping",
      () => call(createGraph({ edges }), "pageRank", { resetProbability: 0.5 }),
    ],
    [
      "parallelize: the options must be an object, got a number; did you mean { partitionCount: … }?",
      () => call(tutti, "parallelize", [1], 4),
    ],
    ["tokenizer.transform takes 1 argument", () => call(ml.tokenizer(named), "transform", frame, { output: "z" })],
    ["signal must be an AbortSignal", () => call(numbers, "count", { signal: 5 })],
    [
      "did you mean spark.sql.sources.partitionOverwriteMode?",
      () => withSetting("spark.sql.partitionOverwriteMode", "dynamic"),
    ],
    ["did you mean spark.sql.caseSensitive?", () => withSetting("spark.sql.caseSensitve", "true")],
    ["retainGroupColumns=false is not supported", () => withSetting("spark.sql.retainGroupColumns", "false")],
    ["did you mean { columns: … }?", () => call(frame.na, "drop", ["x"])],
    ["did you mean { rounds: … }?", () => call(createGraph({ edges }), "pageRank", 1)],
    ["master (use threads) or appName;", () => createContext({ appName: "a", master: "local" } as object).close()],
    ["charset (did you mean encoding?)", () => call(tutti, "textFile", file, { charset: "latin1" })],
    ["reverse (use ascending: false)", () => call(numbers, "sortBy", first, { reverse: true })],
    ["onProgress must be a function, got true", () => call(frame, "count", { onProgress: true })],
    ["na.replace: pairs must be a Map", () => call(frame.na, "replace", { n1: "m" })],
    ["na.fill takes no second argument", () => call(frame.na, "fill", { x: 0 }, ["x"])],
    ["frame.union takes 1 argument, got 2", () => call(frame, "union", frame, frame)],
    ["use dropDuplicates", () => call(frame, "distinct", "x")],
    ["use offset(n).limit(count)", () => call(frame, "limit", 1, 2)],
    ["ascNullsLast()", () => call(col("x"), "asc", { nulls: "last" })],
    ["use ilike", () => call(col("name"), "like", "X", { caseInsensitive: true })],
    ["use repartition", () => call(numbers, "coalesce", 5, true)],
    ["groups.count takes no arguments", () => call(frame.groupBy("y"), "count", "x")],
    ["reduceByKey: the options must be an object", () => call(pairs, "reduceByKey", first, 4)],
    ["textFile: the options must be an object", () => call(tutti, "textFile", file, 4)],
    [
      "sortByKey: the options must be an object, got a boolean; did you mean { ascending: … }?",
      () => call(pairs, "sortByKey", false),
    ],
    ["countByValue has no option signl (did you mean signal?)", () => call(numbers, "countByValue", { signl: 1 })],
    ["toLocalIterator has no option timeout", () => numbers.toLocalIterator({ timeout: 1 } as object)],
    ["batches has no option timeout", () => frame.batches({ timeout: 1 } as object)],
    [
      'kafkaSource: deletedRecords must be "fail" or "skip", got "ignore"',
      () => call({ kafkaSource }, "kafkaSource", { servers, topic: "rows", deletedRecords: "ignore" }),
    ],
  ])("%s", async (message, action) => {
    await expect((async () => await action())()).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining(message) as string,
    });
  });
});

test("a trigger without a value is the default trigger", async () => {
  expect(await collectWarnings(() => runStream({ trigger: { everyMs: undefined } }))).toEqual([]);
});

test("null in place of the options of a context means no options", async () => {
  await expect(createContext(null as never).close()).resolves.toBeUndefined();
});

test("unionByName does not suggest a column that both sides have", () => {
  const union = (): unknown => frame.select("x", "y").unionByName(frame.select("x") as never);
  expect(union).toThrow(/"y" is missing on the right side; pass .* to fill it with NULL \(in /);
});

test("the arguments that map, reduce and forEach add, and undefined, are not surplus", async () => {
  new Set([frame]).forEach(frame.intersect.bind(frame));
  const results = [
    ...[frame].map(frame.except.bind(frame)),
    ...[file].map(tutti.read.text.bind(tutti.read) as (path: string) => { count(): Promise<number> }),
    ...[file].map(tutti.textFile.bind(tutti) as (path: string) => { count(): Promise<number> }),
    frame.select(...Array.from(new Set(["x"]), col)),
    (await call(frame, "offset", 1, undefined)) as typeof frame,
  ];
  expect(await Promise.all(results.map((one) => one.count()))).toEqual([0, 1, 1, 4, 3]);
});

test("functions and methods reject an argument that the API report does not list", async () => {
  const owners = {
    "": { ...dataset, ...ml, avro, createGraph, kafkaSink, kafkaSource, mapReduce, readKafka, stream, writeKafka },
    Catalog: tutti.catalog,
    Column: col("x"),
    Context: tutti,
    DataFrame: frame,
    DStream: new StreamingContext(tutti, { everyMs: 1 }).queueStream([]),
    FrameReader: tutti.read,
    FrameStatistics: frame.stat,
    FrameWriter: frame.write,
    Gaps: frame.na,
    Graph: createGraph({ edges }),
    GroupedFrame: frame.groupBy("y"),
    Rdd: numbers,
    StreamReader: reader,
  };
  // A handler of a signal gets arguments, and must still close the context.
  expect(await uncheckedArguments("dataset", owners, /^Context.close$/)).toEqual([]);
});

test("an error names the caller's line, although the check of the arguments adds stack frames", () => {
  expect(() => frame.agg(() => ({ value: col("absent") }) as never)).toThrow("options.long.test.ts");
});
