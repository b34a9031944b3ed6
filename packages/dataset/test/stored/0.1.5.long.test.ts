import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { connect, text, type Session } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { collectWarnings, unpackStored } from "@tutti/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createContext, expr, struct, t, type Context } from "../../src/index.ts";
import { memorySink, stream } from "../../src/streaming/index.ts";
import { znodeSink, znodeSource } from "../../src/znodes/index.ts";

const before = process.cwd();
let stored: string;
let tutti: Context;
beforeEach(async () => {
  stored = await unpackStored(new URL("0.1.5.json", import.meta.url));
  // The checkpoints have relative paths.
  process.chdir(stored);
  tutti = createContext({ settings: { "spark.sql.warehouse.dir": "warehouse" } });
});
afterEach(async () => {
  await tutti.close();
  process.chdir(before);
  await rm(stored, { recursive: true });
});

const once = (name: string) => ({ trigger: "available-now", checkpoint: `checkpoints/${name}` }) as const;
const linesOf = (rows: readonly object[]): string[] => rows.map((row) => Object.values(row).join(" ")).sort();

test("a large state of release 0.1.5 continues, and its checksum shows damage", async () => {
  const sink = memorySink<object>();
  const continued = async (): Promise<void> => {
    const counts = stream(tutti)
      .schema(struct({ id: t.int }))
      .json("events")
      .select(expr<number>("explode(sequence(1, id))").as("k"))
      .groupBy("k")
      .count();
    await (
      await counts.writeTo(sink, { ...once("large"), mode: "update" })
    ).finished;
  };
  // Only the checkpoint knows the keys 1 to 3,000, and that the first one has come twice.
  await rm("events/1.json");
  await writeFile("events/2.json", '{"id":2}\n');
  const file = "checkpoints/large/state/1-aggregate/0/part-00000.parquet";
  const bytes = await readFile(file);
  await writeFile(file, Buffer.concat([bytes, bytes]));
  await expect(continued()).rejects.toThrow(/^\[unreadable\] checkpoint directory .* is damaged/);
  await writeFile(file, bytes);
  await continued();
  expect(linesOf(sink.rows)).toEqual(["1 3", "2 2"]);
});

/** Adds votes to the stored ones, which are two for tea and one for coffee. Returns the stream of their counts. */
async function voted(session: Session, votes: readonly string[]) {
  for (const vote of votes) await session.create("/votes/n-", vote, { mode: "persistentSequential", parents: true });
  return stream(tutti).from(znodeSource(session, "/votes")).groupBy("value").count();
}

test("a stream of release 0.1.5 continues from znodes into znodes, and deletes its stale node", async () => {
  await using server = await startServer({ dataDir: "coord" });
  await using session = await connect(server);
  const leader = (await voted(session, ["coffee", "coffee"])).orderBy((c) => c.count.desc()).limit(1);
  const sink = znodeSink<{ value: string; count: bigint }>(session, "/leader", {
    name: (row) => row.value,
    value: (row) => String(row.count),
    deletesStale: true,
  });
  expect(await session.getAs("/leader/tea", text)).toBe("2");
  await (
    await leader.writeTo(sink, { ...once("leader"), mode: "complete" })
  ).finished;
  expect([await session.getAs("/leader/coffee", text), await session.exists("/leader/tea")]).toEqual(["3", undefined]);
});

test("a position in znodes of release 0.1.5 notices a new tree, and its children are read", async () => {
  await using server = await startServer();
  await using session = await connect(server);
  const counts = await voted(session, ["tea", "water", "water", "water", "water"]);
  const sink = memorySink<object>();
  const warnings = await collectWarnings(async () => {
    await (
      await counts.writeTo(sink, { ...once("votes"), mode: "complete" })
    ).finished;
  });
  expect(linesOf(sink.rows)).toEqual(["coffee 1", "tea 3", "water 4"]);
  // The first child has the name and the data of the stored first row.
  expect(warnings).toEqual([expect.stringContaining("restored or replaced"), expect.stringContaining("read twice")]);
});

test("an overwrite of release 0.1.5 that was killed between its moves counts as a whole, and is finished", async () => {
  expect(linesOf(await tutti.read.parquet("warehouse/t").collect())).toEqual(["2 b", "2 c"]);
  expect(linesOf(await tutti.sparkSql("TABLE t").collect())).toEqual(["2 b", "2 c"]);
  expect((await readdir("warehouse/t")).filter((name) => !name.startsWith("_")).sort()).toEqual(["p=b", "p=c"]);
});
