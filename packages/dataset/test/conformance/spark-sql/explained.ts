/** Golden queries whose results differ from Spark's, by the reason. An id is the name of the file and a hash of the query. */
const reasons: Readonly<Record<string, readonly string[]>> = {
  "A seed gives other random numbers than on Spark.": [
    "group-by-ordinal c726ce",
    "predicate-functions ef6186",
    "predicate-functions e67e17",
    "table-valued-functions 202bdf",
  ],
  "The query has several right results: ties in mode or in the order of listagg, or a limit without ORDER BY.": [
    ...["mode 9bacd0", "mode 553c01", "mode d58fc8"],
    ...["listagg 10560e", "listagg a4547d", "listagg 4b2660"],
    ...["in-limit bd0b22", "in-limit 1c0702", "in-limit 1d8136", "in-limit f5fdb1", "in-limit 3b2d96"],
    ...["subquery-offset 5b3d75", "subquery-offset ad489e"],
  ],
  "Spark departs from the SQL standard: it ignores NULLS FIRST in a correlated subquery, and makes an unknown IN false.":
    ["scalar-subquery-predicate 594c88", "scalar-subquery-predicate 7cec89", "in-group-by a4567c"],
  "Spark's sum overflows, so that try_avg is NULL. The result here is the average.": [
    "try_aggregates 7d0bbe",
    "try_aggregates 3b4297",
  ],
};

export const explained: ReadonlySet<string> = new Set(Object.values(reasons).flat());
