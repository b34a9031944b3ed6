/** Decides how an existing output is handled. Spark: save modes. */
export type SaveMode = "append" | "overwrite" | "ignore" | "errorIfExists";
