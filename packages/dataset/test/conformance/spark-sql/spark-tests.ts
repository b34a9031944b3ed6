import path from "node:path";
import { cachedDirectory, fetchFromMaven, runTool } from "@tutti/testkit";

const version = "4.0.1";

/** Returns a directory with `sql-tests/` and `tpcds/` of Spark's own tests. They come from Maven, and are no part of this repository. */
export function fetchSparkTests(): string {
  const { classPath } = fetchFromMaven(`spark-sql-tests-${version}`, [
    { group: "org.apache.spark", name: "spark-sql_2.13", version, classifier: "tests", without: ["*:*"] },
  ]);
  const jar = path.join(path.dirname(classPath), `spark-sql_2.13-${version}-tests.jar`);
  return cachedDirectory(`spark-sql-texts-${version}`, {
    contents: jar,
    fill: (directory) => runTool(["jar", "xf", jar, "sql-tests/results", "tpcds"], { cwd: directory }),
  });
}
