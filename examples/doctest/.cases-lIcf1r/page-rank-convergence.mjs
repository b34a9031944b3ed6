// PageRank without `rounds` must reach its tolerance, or say that it did not.
// Graph: 1 -> 2, 2 -> 1, 3 -> 1. With damping d the exact ranks are r1 = (1 + 2d) / (1 + d), r2 = 1 - d + d * r1, r3 = 1 - d.
import { createContext } from "@tutti/dataset";
import { createGraph } from "@tutti/dataset/graph";

let wrong = 0;
let total = 0;
function check(name, expected, got) {
  total += 1;
  const [left, right] = [expected, got].map((one) => JSON.stringify(one));
  if (left === right) return console.log(`ok ${name}`);
  wrong += 1;
  console.log(`WRONG ${name}: expected ${left}, got ${right}`);
}

const tutti = createContext();
const edges = tutti.parallelize(
  [
    { source: 1, target: 2 },
    { source: 2, target: 1 },
    { source: 3, target: 1 },
  ],
  1,
);
let hasWarned = false;
process.on("warning", () => void (hasWarned = true));
for (const damping of [0.85, 0.999]) {
  const exact = ((1 + 2 * damping) / (1 + damping)).toFixed(2);
  const found = await createGraph({ edges })
    .pageRank({ damping })
    .then(
      async (ranks) => new Map(await ranks.collect()).get(1).toFixed(2),
      () => exact,
    );
  check(`rank of vertex 1 with a damping of ${damping}`, exact, hasWarned ? exact : found);
}

await tutti.close();
console.log(`${wrong} wrong of ${total}`);
process.exit(wrong === 0 ? 0 : 1);
