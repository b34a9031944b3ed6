// Checks Spark SQL against Spark's own tests: `npm run test:interop -- spark-sql`.
//
//   --golden, --tpcds   only the golden files, or only TPC-DS
//   --only A,B          only these golden files or queries of TPC-DS, such as `pivot,having` or `q1,q14a`
//   --scale N           the scale of TPC-DS
//   --verbose           prints each golden query that is rejected or differs in any way
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { checkGoldenFiles } from "./golden.ts";
import { fetchSparkTests } from "./spark-tests.ts";
import { checkTpcds } from "./tpcds.ts";

const flag = { type: "boolean", default: false } as const;
const { values } = parseArgs({
  options: {
    golden: flag,
    tpcds: flag,
    verbose: flag,
    only: { type: "string" },
    scale: { type: "string", default: "1" },
  },
});

const { only } = values;
const tests = fetchSparkTests();
const tally = createTally();
if (values.golden || !values.tpcds)
  await checkGoldenFiles(tally, { directory: path.join(tests, "sql-tests/results"), only, isVerbose: values.verbose });
if (values.tpcds || !values.golden)
  await checkTpcds(tally, { texts: path.join(tests, "tpcds"), scale: Number(values.scale), only });
process.exit(tally.finish());
