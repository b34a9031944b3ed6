import { packageConfig } from "../../tsup.base.ts";

export default packageConfig({
  entry: [
    "src/index.ts",
    "src/dstream/index.ts",
    "src/graph/index.ts",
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
  // Only `spark` and Avro use them, so that other programs neither install nor load them. Their licences are in NOTICE.
  bundled: [/^@bufbuild\/protobuf/, /^@connectrpc\//, /^@uwdata\//, /^snappyjs$/],
  // `kafka` needs only the client of topics, so programs need not install that package.
  bundledSources: { "@tutti/topics": "../topics/src/remote/connect-topics.ts" },
});
