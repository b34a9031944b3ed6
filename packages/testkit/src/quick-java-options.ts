/** Options with which Java starts quickly on a busy machine. It runs slowly then, so benchmarks must not use them. */
export const quickJavaOptions: readonly string[] = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];
