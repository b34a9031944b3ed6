// Graphs from frames, with the types that frames have. Expected: networkx 3.6 on the same edges.
import { count, createContext } from "@tutti/dataset";
import { createGraph } from "@tutti/dataset/graph";

let [wrong, total] = [0, 0];
async function check(name, expected, run, isRight = (got) => got === expected) {
  const got = await run().catch((error) => error.message.slice(0, 200));
  total += 1;
  if (isRight(got)) return console.log(`ok ${name}`);
  wrong += 1;
  console.log(`WRONG ${name}: expected ${expected}, got ${got}`);
}
const tutti = createContext();
await check("weights from count()", "0.4069", async () => {
  const trips = tutti.createDataFrame(["b", "b", "c"].map((target) => ({ source: "a", target })));
  const edges = trips.groupBy("source", "target").agg(() => ({ value: count() }));
  const ranks = await createGraph({ edges }).pageRank({ isWeighted: true, sum: "one" });
  return new Map(await ranks.collect()).get("b").toFixed(4);
});
await check("lengths from a decimal column", 1.5, async () => {
  const edges = tutti.sql`select 'a' as source, 'b' as target, 1.50 as value`;
  const distances = await createGraph({ edges }).shortestPaths({ from: ["a"], isWeighted: true });
  return new Map(await distances.collect()).get("b").get("a");
});
// A join of these two columns matches 2 with 2. The graph 1 → 2 → 3 falls into two components with four vertices.
await check(
  "source is INT and target is BIGINT",
  "3 vertices, or an error",
  () =>
    createGraph({ edges: tutti.sql`select 1::int as source, 2::bigint as target union all select 2, 3` }).vertexCount(),
  (got) => got === 3 || /^\[[a-z-]+\]/.test(got),
);
await tutti.close();
console.log(`${wrong} wrong of ${total}`);
process.exitCode = wrong > 0 ? 1 : 0;
