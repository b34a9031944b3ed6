import type { IForbiddenRuleType } from "dependency-cruiser";

/** The layers of dataset, lowest first. A layer imports only itself and the layers before it. */
const datasetLayers: readonly (readonly string[])[] = [
  ["base/", "worker-module.ts"],
  ["files/"],
  ["plan/"],
  ["values/"],
  ["formats/"],
  ["rdd/"],
  ["frame/"],
  ["duckdb/"],
  ["embedded-engine.ts", "engine-settings.ts", "explain-addon.ts"],
  ["warehouse/"],
  ["streaming/", "graph/", "ml/"],
  ["context.ts", "context-handle.ts", "check-script.ts"],
  ["kafka/", "znodes/", "dstream/", "mapreduce/", "tables/", "reader-call/"],
  ["spark/"],
  ["shell/"],
  ["index.ts", "internal.ts", "worker.ts", "spark-worker.ts"],
];

type Exceptions = Readonly<Record<string, readonly string[]>>;

/** Upward imports of types that the public API needs: `toDF`. */
const upwardTypes: Exceptions = { "rdd/": ["frame/"] };
/** Upward imports of values: RDDs read Parquet through DuckDB. */
const upwardValues: Exceptions = { "rdd/": ["embedded-engine.ts"] };

const inDataset = (names: readonly string[]): string[] =>
  names.map((name) => `^packages/dataset/src/${name.replaceAll(".", "\\.")}`);

const orderRules: IForbiddenRuleType[] = datasetLayers.flatMap((layer, index) =>
  layer.flatMap((name): IForbiddenRuleType[] => {
    const rule = {
      name: "dataset-imports-lower-layers",
      severity: "error",
      from: { path: inDataset([name]) },
    } as const;
    const isFolder = name.endsWith("/");
    // Folders of one layer do not import each other.
    const allowed = [
      ...datasetLayers.slice(0, index).flat(),
      ...(isFolder ? [name] : layer),
      ...(upwardValues[name] ?? []),
    ];
    const types = upwardTypes[name] ?? [];
    return [
      { ...rule, to: { path: "^packages/dataset/src/", pathNot: inDataset([...allowed, ...types]) } },
      ...types.map((one) => ({ ...rule, to: { path: inDataset([one]), dependencyTypesNot: ["type-only" as const] } })),
    ];
  }),
);

/** For each part of `rdd/`, the folders that it must not import. */
const rddBans: Readonly<Record<string, readonly string[]>> = {
  "planning/": ["api", "tasks"],
  "tasks/": ["api", "planning"],
  "[^/]+$": ["api", "planning", "tasks"],
};

/** The rules of dependency-cruiser for the layers. */
export const datasetLayerRules: readonly IForbiddenRuleType[] = [
  ...orderRules,
  ...Object.entries(rddBans).map(([from, to]): IForbiddenRuleType => ({
    name: "rdd-imports-follow-a-job",
    comment: "planning/ and tasks/ run in different processes, so they share only the files directly in rdd/",
    severity: "error",
    from: { path: `^packages/dataset/src/rdd/${from}` },
    to: { path: `^packages/dataset/src/rdd/(${to.join("|")})/` },
  })),
  {
    name: "dataset-readers-know-no-commit-protocol",
    comment: "read through findFiles or listTableFiles, which use files/commits/read-committed.ts",
    severity: "error",
    from: { path: "^packages/dataset/src/", pathNot: inDataset(["files/commits/", "files/location.ts"]) },
    to: {
      path: inDataset(
        ["claim/", "rename/", "write-markers.ts", "log/find-logged.ts"].map((name) => `files/commits/${name}`),
      ),
      pathNot: inDataset(["files/commits/rename/commit-by-rename.ts"]),
    },
  },
  {
    name: "dataset-has-no-cycle-through-the-engine",
    comment: "a public interface must not import the file that implements it",
    severity: "error",
    from: { path: inDataset(["embedded-engine.ts"]) },
    to: { circular: true },
  },
  {
    name: "dataset-lists-every-layer",
    comment: "add a new top-level file or folder to datasetLayers",
    severity: "error",
    from: { path: "^packages/dataset/src/", pathNot: inDataset(datasetLayers.flat()) },
    to: {},
  },
];
