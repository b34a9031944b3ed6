/** A small program, and the most code of our packages that its main thread may compile. */
export interface StartProgram {
  readonly code: string;
  readonly kilobytesMax: number;
}

const frames = (body: string): string => `import { col, createContext, sum } from "@tutti/dataset";
const tutti = createContext();
${body};
await tutti.close();`;

/** Raise a bound only for code that the program needs. ARCHITECTURE says what may run at the start. */
export const startPrograms: Readonly<Record<string, StartProgram>> = {
  "an import of dataset": { kilobytesMax: 170, code: 'import "@tutti/dataset";' },
  "a sum of a CSV file": {
    kilobytesMax: 1075,
    code: frames('await tutti.read.csv("orders.csv").groupBy("shop").agg((c) => ({ sum: sum(c.amount) })).collect()'),
  },
  "Spark SQL": { kilobytesMax: 1100, code: frames('await tutti.sparkSql("select max(id) from range(9)").collect()') },
  "an RDD": {
    kilobytesMax: 900,
    code: frames("await tutti.range(9).map((x) => [x % 2, x]).reduceByKey(Math.max).count()"),
  },
  "a call by exportOf": {
    kilobytesMax: 215,
    code: `import { createExecutor, exportOf } from "@tutti/runtime";
const executor = createExecutor({ threads: 1 });
await executor.submit(exportOf(new URL("double.mjs", import.meta.url), "double"), 1);
await executor.close();`,
  },
  "a lock in a directory": {
    kilobytesMax: 705,
    code: `import { connect } from "@tutti/coord";
import { withLock } from "@tutti/coord/recipes";
const session = await connect({ directory: "locks" });
await withLock(session, "/job", () => undefined);
await session.close();`,
  },
};

/** Is loaded before a program. At the exit, it prints the size of our scripts that V8 has compiled. */
export const countCompiled: string = `const session = new (require("node:inspector").Session)();
let length = 0;
if (require("node:worker_threads").isMainThread) {
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => {
    if (params.url.includes("/@tutti/")) length += params.length;
  });
  session.post("Debugger.enable");
  process.on("exit", () => console.log(Math.round(length / 1000)));
}`;

/** Defines `first`, a small query, and `frames` and `rest`, which need much other code. They print their results. */
export const growingProgram: string = `import { col, createContext, decimal, month, rank, sha2, window } from "@tutti/dataset";
const tutti = createContext({ threads: Number(process.env.THREADS ?? 0) });
async function first() {
  console.log(await tutti.rangeFrame(0, 3).count(), await tutti.parallelize([1]).map((x) => x + 1).collect());
}
async function frames() {
  const orders = tutti.createDataFrame([{ id: 1, note: "a-b", price: decimal("1.50") }, { id: 2, note: "c", price: decimal("2.25") }]);
  orders.createOrReplaceTempView("orders");
  const sql = "select id, initcap(note) as name, to_json(split(note, '-')) as parts, date_add(date'2024-01-31', int(id)) as day from orders";
  const joined = tutti.sparkSql(sql).join(orders, "id").withColumn("rank", rank().over(window().orderBy("price")));
  const rows = await joined.select("name", "parts", "rank", month(col("day")).as("month"), sha2(col("note"), 256).as("hash")).orderBy("rank").collect();
  console.log(JSON.stringify(rows));
}
async function rest() {
  await frames();
  const pairs = tutti.range(100).map((x) => [x % 3, x]);
  console.log(await pairs.reduceByKey((a, b) => a + b).sortByKey().collect(), await pairs.keys().countApproxDistinct());
  const price = decimal("1.5");
  console.log(await tutti.range(1).map(() => String(price)).collect());
  await tutti.close();
}
`;
