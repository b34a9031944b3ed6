// A chain whose edges come in no order, as after a join or a groupBy, in 4 partitions. Each round is a job.
// Components need about log2(n) rounds with pointer jumping, or with the large-star and small-star steps that GraphFrames uses.
import { createContext } from "@tutti/dataset";
import { createGraph } from "@tutti/dataset/graph";
import { createInProcessExecutor } from "@tutti/runtime";

const mix = (i) => Math.imul(Math.imul(i + 1, 0x45d9f3b) ^ (Math.imul(i + 1, 0x45d9f3b) >>> 16), 0x45d9f3b) >>> 8;
const executor = createInProcessExecutor();
const tutti = createContext({ executor });
let jobs = 0;
executor.events.on("jobFinished", () => (jobs += 1));
const lengths = [200, 2000];
let wrong = 0;
for (const length of lengths) {
  const chain = Array.from({ length }, (_, i) => ({ source: i, target: i + 1 })).sort(
    (a, b) => mix(a.source) - mix(b.source),
  );
  jobs = 0;
  await createGraph({ edges: tutti.parallelize(chain, { partitionCount: 4 }) }).connectedComponents();
  if (jobs <= 60) console.log(`ok components of a chain of ${length}`);
  else (console.log(`WRONG components of a chain of ${length}: expected at most 60 jobs, got ${jobs}`), (wrong += 1));
}
await tutti.close();
console.log(`${wrong} wrong of ${lengths.length}`);
process.exitCode = wrong > 0 ? 1 : 0;
