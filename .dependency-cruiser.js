// Which import may point where: between packages, between the rings of a package, and in circles never.
import { datasetLayerRules } from "./tidy/dataset-layers.ts";
import { folderPartRules } from "./tidy/folder-parts.ts";

const edges =
  "^packages/([^/]+)/src/(node|server|client|directory|testing|executor|threads|jobs|blocks|duckdb|cluster|cli|files|formats|spark)/";

/** From the top to the bottom. */
const runtimeLayers = ["executor/", "threads/(pool|inside)/", "threads/[^/]+$", "calls/", "jobs/", "blocks/"];

const bundledForSpark = "node_modules/(@bufbuild/protobuf|@connectrpc|@uwdata)/|^packages/spark-wire/";

/** The build replaces the module that uses them by the text of the monitor's page. */
const buildOfPage = "node_modules/(preact|esbuild)/";

export default {
  forbidden: [
    ...datasetLayerRules,
    ...folderPartRules,
    {
      name: "no-circle",
      severity: "error",
      from: {},
      to: { circular: true, viaOnly: { dependencyTypesNot: ["type-only"] } },
    },
    {
      name: "consensus-is-the-bottom",
      severity: "error",
      from: { path: "^packages/consensus/src" },
      to: { path: "^packages/(coord|topics|runtime|dataset)/" },
    },
    {
      name: "coord-sees-only-consensus",
      severity: "error",
      from: { path: "^packages/coord/src" },
      to: { path: "^packages/(topics|runtime|dataset)/" },
    },
    {
      name: "topics-sees-only-consensus",
      severity: "error",
      from: { path: "^packages/topics/src" },
      to: { path: "^packages/(coord|runtime|dataset)/" },
    },
    {
      name: "runtime-stands-alone",
      severity: "error",
      from: { path: "^packages/runtime/src", pathNot: "^packages/runtime/src/cluster/" },
      to: { path: "^packages/((consensus|coord|topics|dataset)/|runtime/src/cluster/)" },
    },
    {
      name: "shipping-knows-no-executor",
      comment: "threads, clusters and Spark all send functions and projects with it",
      severity: "error",
      from: { path: "^packages/runtime/src/shipping/" },
      to: { path: "^packages/runtime/src/(calls|executor|threads|jobs|blocks|hosted)/" },
    },
    ...runtimeLayers.slice(1).map((layer, index) => ({
      name: "runtime-folders-import-only-lower-ones",
      severity: "error",
      from: { path: `^packages/runtime/src/${layer}` },
      to: { path: `^packages/runtime/src/(${runtimeLayers.slice(0, index + 1).join("|")})` },
    })),
    {
      name: "sides-of-a-thread-meet-in-messages",
      severity: "error",
      from: { path: "^packages/runtime/src/threads/(pool|inside)/" },
      to: { path: "^packages/runtime/src/threads/(pool|inside)/", pathNot: "^packages/runtime/src/threads/$1/" },
    },
    {
      name: "cluster-sees-coord-and-nothing-else",
      severity: "error",
      from: { path: "^packages/runtime/src/cluster/" },
      to: { path: "^packages/(consensus|dataset)/" },
    },
    {
      name: "cluster-roles-meet-on-the-wire",
      comment: "the driver, the master and the workers are different processes",
      severity: "error",
      from: { path: "^packages/runtime/src/cluster/(driver|master|worker)/" },
      to: {
        path: "^packages/runtime/src/cluster/(driver|master|worker)/",
        pathNot: "^packages/runtime/src/cluster/$1/",
      },
    },
    {
      name: "cluster-wire-and-coordination-know-no-role",
      severity: "error",
      from: { path: "^packages/runtime/src/cluster/(wire|coordination)/" },
      to: { path: "^packages/runtime/src/cluster/(driver|master|worker|cli)/" },
    },
    {
      name: "dataset-sees-only-runtime",
      severity: "error",
      from: { path: "^packages/dataset/src" },
      to: { path: "^packages/(consensus|coord|runtime/src/cluster)/" },
    },
    {
      name: "only-kafka-sees-topics",
      severity: "error",
      from: { path: "^packages/dataset/src", pathNot: "^packages/dataset/src/kafka/" },
      to: { path: "^packages/topics/" },
    },
    {
      name: "nobody-sees-connectors",
      severity: "error",
      from: { path: "^packages/(?!connectors/)[^/]+/src" },
      to: { path: "^packages/connectors/" },
    },
    {
      name: "connectors-stand-apart",
      comment: "so that one entry loads neither the code nor the driver of another store",
      severity: "error",
      from: { path: "^packages/connectors/src/([^/]+)/" },
      to: { path: "^packages/connectors/src/", pathNot: "^packages/connectors/src/($1|shared)/" },
    },
    {
      name: "files-are-touched-in-one-place",
      comment: "so that another place for files is one more implementation of FileAccess",
      severity: "error",
      // The shell's script and history, and the programs and pipes of JavaScript on Spark, are local and no data of a query.
      from: { path: "^packages/dataset/src", pathNot: "^packages/dataset/src/(files|shell|spark/javascript)/" },
      to: { path: "^(node:)?fs(/promises)?$" },
    },
    {
      name: "one-file-opens-the-engine",
      comment: "so that another engine is one more implementation of FrameEngine",
      severity: "error",
      from: { path: "^packages/dataset/src", pathNot: "^packages/dataset/src/(duckdb/|embedded-engine\\.ts$)" },
      to: { path: "^packages/dataset/src/duckdb/|@duckdb/" },
    },
    {
      name: "enter-by-the-front-door",
      severity: "error",
      from: { path: "^packages/([^/]+)/src" },
      to: {
        path: "^packages/",
        pathNot: [
          "^packages/$1/",
          "^packages/[^/]+/src/(index|internal)\\.ts$",
          "^packages/spark-wire/",
          "^packages/[^/]+/src/(server|recipes|testing|sim|check|cluster|tables|files|sockets)/index\\.ts$",
          "^packages/link/src/(short-wait|owned-directory)\\.ts$",
          "^packages/stdx/src/(wait-at-most|send-http|call-site)\\.ts$",
        ],
      },
    },
    {
      name: "shared-code-knows-nobody",
      severity: "error",
      from: { path: "^packages/(stdx|compression)/src" },
      to: { path: ["^packages/(?!$1/)", "node_modules"], pathNot: "/node_modules/hysnappy/" },
    },
    {
      name: "links-know-nobody",
      severity: "error",
      from: { path: "^packages/link/src" },
      to: { path: "^packages/(?!link/|stdx/)" },
    },
    {
      name: "tests-only",
      severity: "error",
      from: { path: "^packages/(?!testkit/)[^/]+/src" },
      to: { path: "^packages/testkit/" },
    },
    {
      name: "pure-folders-import-nothing-from-outside",
      comment: "core, plan, protocol and pipeline see stdx, compression, themselves, and types of ports and of errors",
      severity: "error",
      from: { path: "^packages/[^/]+/src/(core|plan|protocol|pipeline)/" },
      to: {
        dependencyTypes: ["core", "npm", "npm-dev", "npm-optional", "npm-peer"],
        pathNot: "^packages/(stdx|compression)/",
      },
    },
    {
      name: "pure-folders-never-see-an-edge",
      severity: "error",
      from: { path: "^packages/[^/]+/src/(core|plan|protocol|pipeline)/" },
      to: { path: edges },
    },
    {
      name: "no-undeclared-dependency",
      severity: "error",
      from: { path: "^packages/[^/]+/src", pathNot: "^packages/[^/]+/src/.*\\.d\\.ts$" },
      to: {
        dependencyTypes: ["npm-dev", "npm-no-pkg", "npm-unknown"],
        dependencyTypesNot: ["npm-peer"],
        // Bundled into the packages that use them. See the next rule for those of others.
        pathNot: [
          "^packages/(stdx|link|compression|topics)/",
          "/node_modules/xxhash-wasm/",
          bundledForSpark,
          buildOfPage,
        ],
      },
    },
    {
      name: "spark-is-an-edge",
      comment: "so that programs without a cluster load neither it nor the packages that are bundled for it",
      severity: "error",
      // The shell is a program of its own, and loads it only for --remote. HBase's RPC declares protobuf as a dependency.
      from: {
        path: "^packages/[^/]+/src",
        pathNot: [
          "^packages/dataset/src/(spark/|spark-worker\\.ts|shell/run-shell\\.ts)",
          "^packages/connectors/src/hbase/protobuf\\.ts",
          "^packages/spark-wire/",
        ],
      },
      to: { path: ["^packages/dataset/src/spark/", bundledForSpark] },
    },
    { name: "no-unresolvable", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: "node_modules|/dist/" },
    tsPreCompilationDeps: true,
    combinedDependencies: true,
    tsConfig: { fileName: "tsconfig.json" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["@tutti/source", "types", "import", "node", "default"],
      extensions: [".ts", ".js"],
    },
  },
};
