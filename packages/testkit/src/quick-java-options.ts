/** Options with which Java starts quickly on a busy machine. It runs slowly then, so benchmarks must not use them. */
export const quickJavaOptions: readonly string[] = [
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  // That level would reduce the code cache to 48 MB, and Spark generates code for each query.
  "-XX:ReservedCodeCacheSize=240m",
  // Saves the full collections while classes are loaded.
  "-XX:MetaspaceSize=256m",
];
