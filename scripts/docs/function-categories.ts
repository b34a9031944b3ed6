/** A category of column functions, in the guide and in the API reference. */
export interface FunctionCategory {
  readonly title: string;
  /** Part of the name of its page in the reference. */
  readonly page: string;
  /** Its files in packages/dataset/src/frame/functions. */
  readonly files: readonly string[];
}

export const functionCategories: readonly FunctionCategory[] = [
  { title: "Columns and values", page: "columns", files: ["core-functions"] },
  { title: "NULL, conditions and lambdas", page: "conditions", files: ["special-functions"] },
  { title: "Strings", page: "strings", files: ["string-functions"] },
  { title: "JSON and variants", page: "json", files: ["json-functions"] },
  { title: "Numbers", page: "numbers", files: ["math-functions"] },
  { title: "Dates and times", page: "dates", files: ["date-functions", "time-windows"] },
  { title: "Arrays, maps and structs", page: "collections", files: ["collection-functions", "vector-functions"] },
  { title: "Aggregates", page: "aggregates", files: ["aggregate-functions"] },
  { title: "Statistics and windows", page: "statistics", files: ["group-functions"] },
  { title: "Functions in JavaScript", page: "javascript", files: ["udf", "js-aggregate"] },
];
