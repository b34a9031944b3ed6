import type { Plugin } from "esbuild";
import { joinChunks, packageConfig } from "../../tsup.base.ts";

/** DuckDB's API is CommonJS, and an ES module has no `require`. This turns its calls for other packages into imports. */
const importRequired: Plugin = {
  name: "import-required",
  setup(build) {
    const namespace = "required";
    build.onResolve({ filter: /^(?:os|@duckdb\/node-bindings)$/ }, ({ path, kind }) =>
      kind === "require-call" ? { path, namespace } : { path: path === "os" ? "node:os" : path, external: true },
    );
    build.onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: `import all from "${path}"; module.exports = all;`,
    }));
  },
};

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
  esbuildPlugins: [importRequired, joinChunks(/(?:worker|main|frame-output)\.ts$/)],
  // Their licences are in NOTICE. DuckDB's API has almost 200 files, which take longer to load than a small query runs. Only `spark` and
  // Avro use the others, so that other programs neither install nor load them.
  bundled: [/^@duckdb\//, /^@bufbuild\/protobuf/, /^@connectrpc\//, /^@uwdata\//, /^snappyjs$/],
  // `kafka` needs only the client of topics, so programs need not install that package.
  bundledSources: { "@tutti/topics": "../topics/src/remote/connect-topics.ts" },
});
