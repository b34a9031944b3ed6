import { engineApi } from "../../scripts/build/engine-api.ts";
import { lateFiles } from "../../scripts/build/late-files.ts";
import { pinEntry } from "../../scripts/build/pin-entry.ts";
import { joinChunks, packageConfig } from "../../tsup.base.ts";

export default packageConfig({
  entry: [
    "src/index.ts",
    "src/dstream/index.ts",
    "src/graph/index.ts",
    "src/internal.ts",
    "src/kafka/index.ts",
    "src/mapreduce/index.ts",
    "src/ml/index.ts",
    "src/shell/main.ts",
    "src/spark/index.ts",
    "src/spark-worker.ts",
    "src/streaming/index.ts",
    "src/tables/index.ts",
    "src/worker.ts",
    "src/znodes/index.ts",
  ],
  esbuildPlugins: [
    engineApi,
    // The shell turns on the compile cache before it imports the rest.
    joinChunks({ roots: ["src/duckdb/duckdb-engine.ts"], separate: /shell\/main\.ts$/ }),
    // Workers of a cluster import the plain name.
    pinEntry("worker", (pinnedFile) => `export * from "./${pinnedFile}";`),
    // A program may replace `fs`, and pass that on to all imports by `syncBuiltinESMExports`.
    lateFiles({ addon: "@duckdb/node-bindings", imported: /^node:fs\b/ }),
  ],
  // Their licences are in NOTICE. DuckDB's API has almost 200 files, which take longer to load than a small query runs. Only `spark`,
  // Avro and `xxhash64` use the others, so that other programs neither install nor load them.
  bundled: [/^@duckdb\//, /^@bufbuild\/protobuf/, /^@connectrpc\//, /^@uwdata\//, /^xxhash-wasm$/],
  // `kafka` needs only the client of topics, so programs need not install that package.
  bundledSources: { "@tutti/topics": "../topics/src/remote/connect-topics.ts" },
});
