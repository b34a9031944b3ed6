// Runs a query until all input is processed, or until it reaches a point at which it kills or pauses itself:
// `program.ts <options as JSON>`.
import { appendFileSync, existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { connect } from "@tutti/coord";
import { createContext, fromJson, struct, t, udf, type DataFrame, type Row } from "../../../src/index.ts";
import { sessionOf } from "../../../src/frame/data-frame-handle.ts";
import { planOf } from "../../../src/frame/frame-plan.ts";
import { catalogSink } from "../../../src/streaming/catalog-tables.ts";
import { startQuery } from "../../../src/streaming/start-query.ts";
import { stream, type StreamBatch, type StreamSink } from "../../../src/streaming/index.ts";
import { sinkOf } from "../../../src/streaming/sinks/sink-of.ts";
import { znodeSink } from "../../../src/znodes/index.ts";
import type { KillRun } from "./kill-run.ts";

const {
  directory,
  point,
  batch,
  source,
  sink,
  hasState,
  ranks = false,
  address,
  signal,
  killCount,
} = JSON.parse(process.argv[2] ?? "") as KillRun;

/** Ends the process like a crash. After some attempts it gets further. */
function dieAt(reached: string, number: number): void {
  const marker = path.join(directory, "killed");
  const killed = existsSync(marker) ? readFileSync(marker).length : 0;
  if (reached !== point || number !== batch || killed >= killCount) return;
  appendFileSync(marker, "x");
  process.kill(process.pid, signal);
}

const checkpoint = path.join(directory, "checkpoint");

/** Looks all the time for a file of the state that is being written, and for one that is being removed. */
function watchState(): void {
  const steps = path.join(checkpoint, "state", "1-distinct");
  const names = existsSync(steps) ? readdirSync(steps) : [];
  if (names.some((name) => name.startsWith(`.${batch}`))) dieAt("half-stored", batch);
  if (names.includes("1") && !names.includes("0")) dieAt("clearing", batch);
}
if (point === "half-stored" || point === "clearing") setInterval(watchState, 0).unref();

const tutti = createContext({ settings: { "spark.sql.warehouse.dir": path.join(directory, "warehouse") } });
const fields = { id: t.long, row: t.long };
const session = sink === "znodes" ? await connect(address, { sessionTimeoutMs: 600_000 }) : undefined;
/** Notes the rows that a function of the program has seen. */
const note = (number: number, ids: readonly number[]): void =>
  appendFileSync(path.join(directory, "seen.jsonl"), `${JSON.stringify([number, ids])}\n`);

async function openSink(): Promise<StreamSink> {
  if (sink === "table")
    return await catalogSink(
      sessionOf(tutti.rangeFrame(0, 0)),
      { table: "ids" },
      { mode: "append", schema: struct(fields).schema },
    );
  if (session !== undefined) {
    type Numbered = { readonly id: bigint; readonly row: bigint };
    return znodeSink<Numbered>(session, "/out", { name: ({ row }) => String(row), value: ({ id }) => String(id) });
  }
  if (sink === "files")
    return sinkOf({ directory: path.join(directory, "out"), format: "json", partitionBy: ranks ? ["row"] : [] });
  if (sink === "function")
    return sinkOf(async (rows: DataFrame, number: number) => note(number, (await rows.collect()).map(idOf)));
  let number = 0;
  let ids: number[] = [];
  return sinkOf({
    open(next: number) {
      number = next;
      ids = [];
    },
    process: (row: Row) => void ids.push(idOf(row)),
    close: () => note(number, ids),
  });
}

const idOf = (row: Row): number => Number(row["id"]);
const inner = await openSink();
const target: StreamSink = {
  ...inner,
  async write(output: StreamBatch<Row>) {
    dieAt("before-sink", output.batch);
    await inner.write(output as never);
    dieAt("after-sink", output.batch);
  },
};

let callCount = 0;
const same = udf([t.long], t.long, (id) => {
  callCount += 1;
  if (callCount === 3) dieAt("in-query", batch);
  return id;
});
// A line has 17 or 18 bytes, so that a batch has three.
const numbers =
  source === "tail"
    ? stream(tutti)
        .tail(path.join(directory, "in", "app.log"), { bytesPerBatch: 55 })
        .select((c) => fromJson(c.value, t.struct(fields)).as("line"))
        .select(
          (c) => c.line.field("id").as("id"),
          (c) => c.line.field("row").as("row"),
        )
        .as(struct(fields))
    : stream(tutti).schema(struct(fields)).json(path.join(directory, "in"), { filesPerBatch: 1 });
const mapped = numbers.select((c) => same(c.id).as("id"), "row");
/** The number of a row is its second. Each session has one row. */
function ranked(): unknown {
  mapped.createOrReplaceTempView("numbers");
  tutti
    .sparkSql("select id, `row` as n, timestamp_seconds(`row`) as at from numbers")
    .withWatermark("at", "0 seconds")
    .createOrReplaceTempView("timed");
  return tutti.sparkSql(`
with sessions as (select id, min(n) as n, session_window as session from timed group by id, session_window(at, concat(id, ' milliseconds'))),
windows as (select window, id, min(n) as n, count(distinct n) as times from sessions group by id, window(session, '4 seconds'))
select id, n as row from (select *, row_number() over (partition by window order by id desc) as place from windows) where place <= 2 and times > 0`);
}
const frame = (ranks ? ranked() : hasState ? mapped.dropDuplicates("id") : mapped) as unknown as DataFrame;
const query = await startQuery(
  sessionOf(frame),
  planOf("writeTo", frame),
  { target, options: { trigger: "available-now", checkpoint } },
  // A small state is in the commit record. Some runs put it into files.
  {
    reached: dieAt,
    ...((point === "half-stored" || point === "clearing" || source === "tail") && { inlineRowsMax: 0 }),
  },
);
await query.finished;
await tutti.close();
await session?.close();
