import assert from "node:assert/strict";
import { createProject } from "../../../../e2e/installed/project.ts";
import { runProgram } from "../../../../e2e/installed/run-program.ts";
import { tarballs } from "../../../../e2e/installed/tarballs.ts";

const program = `import { t, udf } from "@tutti/dataset";
import { connectSpark } from "@tutti/dataset/spark";

const spark = await connectSpark(process.argv[2]);
const factor = 3;
const scale = udf([t.long], t.double, (id) => Number(id) * factor);
const rows = await spark.rangeFrame(0, 3).select((c) => scale(c.id).as("scaled")).orderBy("scaled").collect();
const sums = await spark.range(10).map((x) => [x % 2, x]).reduceByKey((a, b) => a + b).sortByKey().collect();
console.log(JSON.stringify({ rows, sums }));
await spark.close();
`;

/** The other checks run the sources. This one sends the installed tarballs to the executors. */
export async function checkBuiltPackages(address: string): Promise<void> {
  const project = createProject(tarballs());
  project.write("main.mjs", program);
  assert.deepEqual(JSON.parse(await runProgram(["main.mjs", address], { cwd: project.folder })), {
    rows: [{ scaled: 0 }, { scaled: 3 }, { scaled: 6 }],
    sums: [
      [0, 20],
      [1, 25],
    ],
  });
}
