import type { Tool } from "./install-tools.ts";
import { simSuites } from "./sim-suites.ts";
import { stressSuites } from "./stress-suites.ts";

/** The command that runs a suite: `test:interop`, `test:stress`, `sim` or `bench`. */
export type SuiteKind = "interop" | "stress" | "sim" | "bench";

/** A program that `npm run COMMAND -- NAME [flags]` runs. The head of each program describes its flags. */
export interface Suite {
  readonly kind: SuiteKind;
  readonly name: string;
  readonly about: string;
  /** Relative to the root of the repository. It fails with its exit status, and may end with `N passed, N failed`. */
  readonly program: string;
  /** Programs that `.ci/run` installs first. A run by hand names the missing ones. */
  readonly tools?: readonly Tool[];
  /** A root script that `.ci/run` runs first. */
  readonly before?: string;
  /** Flags in `.ci/run`, separated by spaces. undefined: it does not run there. */
  readonly sample?: string;
  /** Flags in `.ci/run nightly`. undefined: it does not run there. */
  readonly nightly?: string;
  /** Flags in `.ci/run nightly --short`. Default: those of `nightly`. */
  readonly short?: string;
}

const java: readonly Tool[] = ["javac", "mvn"];

/** All suites that run without vitest. The files `packages/NAME/bench/*.bench.ts` need no row. */
export const suites: readonly Suite[] = [
  {
    kind: "interop",
    name: "kafka",
    about: "the same programs with old and new Kafka clients, and random requests, on our server and on Apache Kafka",
    program: "packages/topics/test/clients/main.ts",
    tools: [...java, "venv", "go"],
    sample: "--only java,kafkajs,librdkafka,requests --requests 500",
    nightly: "--spark --requests 20000",
    short: "--spark --only spark",
  },
  {
    kind: "interop",
    name: "kafka-streams",
    about: "streams between topics of Apache Kafka, while queries and brokers are killed",
    program: "packages/dataset/test/kafka/main.ts",
    tools: java,
    nightly: "--rounds 3",
    short: "--rounds 1",
  },
  {
    kind: "interop",
    name: "spark",
    about: "frames, Spark SQL, streams and JavaScript on Apache Spark",
    program: "packages/dataset/test/spark/main.ts",
    tools: [...java, "openssl", "venv"],
    sample: "--sample",
    nightly: "",
    short: "--sample",
  },
  {
    kind: "interop",
    name: "formats",
    about:
      "each file format and compression of polars, pyarrow, Spark and others; workbooks in calamine and LibreOffice",
    program: "packages/dataset/test/formats/peers/main.ts",
    tools: ["venv", "javac", "mvn", "soffice"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "mllib",
    about: "the same feature stages, elastic nets and clusters here and in Spark's MLlib",
    program: "packages/dataset/test/ml/mllib/main.ts",
    tools: ["javac", "venv"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "scikit-learn",
    about: "the same models here and in scikit-learn, on its bundled data sets",
    program: "packages/dataset/test/ml/scikit-learn/main.ts",
    tools: ["venv"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "spark-sql",
    about: "Spark SQL against Spark's golden files, and TPC-DS here and on Apache Spark",
    program: "packages/dataset/test/conformance/spark-sql/main.ts",
    tools: java,
    nightly: "",
    short: "--golden",
  },
  {
    kind: "interop",
    name: "expressions",
    about: "every function with mixed argument types: as a column, in expr(), in sparkSql and on Apache Spark",
    program: "packages/dataset/test/conformance/entry-points/main.ts",
    tools: java,
    nightly: "",
    short: "--calls 1",
  },
  {
    kind: "interop",
    name: "s3",
    about: "files on an S3 server that verifies signatures, and the bytes that queries transfer",
    program: "packages/dataset/test/files/s3/main.ts",
    tools: ["micromamba"],
    sample: "--sample",
    nightly: "",
    short: "--sample",
  },
  {
    kind: "interop",
    name: "gcs",
    about: "files, Delta tables, streams and the warehouse on an emulator of Google Cloud Storage",
    program: "packages/connectors/test/buckets/gcs-main.ts",
    tools: ["go"],
    sample: "--sample",
    nightly: "",
  },
  {
    kind: "interop",
    name: "azure",
    about: "files, Delta tables, streams and the warehouse on Azurite, which verifies keys and signatures",
    program: "packages/connectors/test/buckets/azure-main.ts",
    sample: "--sample",
    nightly: "",
  },
  {
    kind: "interop",
    name: "postgres",
    about: "reads, writes and streams on PostgreSQL beside other clients, with kills and restarts",
    program: "packages/connectors/test/postgres/main.ts",
    tools: ["micromamba", "openssl"],
    sample: "--only store,cuts,types,reads,writes,versions",
    nightly: "",
  },
  {
    kind: "interop",
    name: "mysql",
    about: "reads, writes and streams on MariaDB and MySQL beside another client, and reads on Spark",
    program: "packages/connectors/test/mysql/main.ts",
    tools: [...java, "mariadb", "micromamba", "openssl"],
    sample: "--servers mariadb --only reads,writes",
    nightly: "",
  },
  {
    kind: "interop",
    name: "spark-cluster",
    about:
      "Delta, PostgreSQL, overwrites and caches on Spark hosts with separate file systems, while executors are killed",
    program: "packages/connectors/test/spark/main.ts",
    tools: [...java, "micromamba", "openssl"],
    nightly: "",
    short: "--only job",
  },
  {
    kind: "interop",
    name: "spark-values",
    about:
      "every type as a value and as a partition, written by one engine and changed by the other, in three time zones",
    program: "packages/connectors/test/spark/values-main.ts",
    tools: [...java, "micromamba", "openssl", "pgbouncer"],
    nightly: "",
    short: "--only UTC",
  },
  {
    kind: "interop",
    name: "spark-sample",
    about: "a few checks each of Delta, PostgreSQL, SQL jobs, streams and models on one Spark server",
    program: "packages/connectors/test/spark/sample-main.ts",
    tools: [...java, "micromamba", "openssl"],
    sample: "",
    nightly: "",
  },
  {
    kind: "interop",
    name: "delta",
    about: "Delta tables that Python's deltalake writes and reads, locally and on S3, while workers are killed",
    program: "packages/connectors/test/delta/main.ts",
    tools: ["micromamba", "venv"],
    sample: "--only types,reads,writes,changes,concurrency",
    nightly: "",
  },
  {
    kind: "interop",
    name: "iceberg",
    about: "Iceberg tables that pyiceberg and Spark have written, by their files and through Apache's REST catalog",
    program: "packages/connectors/test/iceberg/main.ts",
    tools: [...java, "micromamba", "venv"],
    sample: "--only files",
    nightly: "",
  },
  {
    kind: "interop",
    name: "hive",
    about: "Parquet and text tables of a real Hive metastore, which Python's client has created",
    program: "packages/connectors/test/hive/main.ts",
    tools: [...java, "venv"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "cassandra",
    about: "reads and writes of a real Cassandra node, which restarts, while workers are killed",
    program: "packages/connectors/test/cassandra/main.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "hbase",
    about: "reads and writes of real HBase servers on our coord, while regions split and move and workers are killed",
    program: "packages/connectors/test/hbase/main.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "hdfs",
    about: "files on an HDFS cluster",
    program: "packages/dataset/test/files/hdfs/main.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "hadoop",
    about: "the same MapReduce jobs here and on Hadoop",
    program: "packages/dataset/test/mapreduce/hadoop/main.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "kazoo",
    about: "kazoo's own tests with our servers",
    program: "packages/coord/test/kazoo/main.ts",
    tools: ["venv"],
    nightly: "",
    short: "--sample",
  },
  {
    kind: "interop",
    name: "curator",
    about: "Curator's own tests with our servers",
    program: "packages/coord/test/curator/main.ts",
    tools: java,
    nightly: "--all",
    short: "",
  },
  {
    kind: "interop",
    name: "differential",
    about: "the same random requests to our server and to Apache ZooKeeper",
    program: "packages/coord/test/differential/main.ts",
    tools: java,
    nightly: "--operations 100000 --seed 7",
    short: "--operations 5000",
  },
  {
    kind: "interop",
    name: "zookeeper",
    about: "our client and recipes on our servers and on Apache ZooKeeper; other clients on our servers",
    program: "packages/coord/test/interop/main.ts",
    tools: [...java, "openssl", "c++", "cmake", "kazoo", "zkCli"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "spark-standalone",
    about: "Spark's standalone masters on our ensemble, while leaders are killed",
    program: "packages/coord/test/systems/spark-standalone.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "hdfs-failover",
    about: "the failover of HDFS's NameNodes on our ensemble",
    program: "packages/coord/test/systems/hdfs-failover.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "hbase-failover",
    about: "the failover of HBase's masters on our ensemble",
    program: "packages/coord/test/systems/hbase-failover.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "storm",
    about: "Storm on our ensemble, in a network namespace with loopback only",
    program: "packages/coord/test/systems/storm.ts",
    tools: [...java, "ip"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "kubernetes",
    about: "the launcher and the example's manifests on a real API server, with a test double for the kubelet",
    program: "packages/runtime/test/launch/kubernetes.ts",
    tools: ["micromamba", "openssl"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "yarn",
    about: "the launcher on a real ResourceManager, NodeManager and HDFS",
    program: "packages/dataset/test/rdd/launch/yarn.ts",
    tools: java,
    nightly: "",
  },
  {
    kind: "interop",
    name: "namespaces",
    about: "the guide's cluster on four network namespaces with separate file systems, while workers are killed",
    program: "packages/dataset/test/rdd/launch/namespaces.ts",
    tools: ["ip", "openssl"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "recipes",
    about: 'the page "In your project" with bundlers, test runners, Bun and Deno',
    program: "e2e/recipes/test-recipes.ts",
    sample: "esbuild next vitest jest bun deno",
    nightly: "",
  },
  {
    kind: "interop",
    name: "projects",
    about: "ESM, CommonJS, tsx and a pnpm workspace on the tarballs: in process, on threads and on a worker",
    program: "e2e/installed/check-projects.ts",
    nightly: "",
    short: "--only pnpm",
  },
  {
    kind: "interop",
    name: "managers",
    about: "installs and upgrades by install.mjs with npm, pnpm, Yarn and Bun, also in workspaces",
    program: "e2e/installed/check-managers.ts",
    nightly: "",
  },
  {
    kind: "interop",
    name: "models",
    about: "the example semantic-search with its real model, tasks that stop during inference, and pgvector",
    program: "e2e/models/check-models.ts",
    tools: ["micromamba", "openssl"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "releases",
    about: "the documented programs and the examples of each release, on today's tarballs",
    program: "e2e/installed/check-releases.ts",
    sample: "--sample",
    nightly: "",
    short: "--only 0.1.0",
  },
  {
    kind: "interop",
    name: "upgrade",
    about: "rolling upgrades of ensembles of 0.1.2 and of the last release, under load",
    program: "e2e/ensembles/check-upgrade.ts",
    tools: ["openssl"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "windows",
    about: "the main job of each package from the tarballs, on Node.js for Windows under Wine",
    program: "e2e/installed/check-windows.ts",
    tools: ["wine"],
    nightly: "",
  },
  {
    kind: "interop",
    name: "shop",
    about: "the shop example by npm start, with its page in Chromium, and on Apache ZooKeeper, Kafka and Spark",
    program: "e2e/shop/check-shop.ts",
    tools: [...java, "venv", "chromium"],
    nightly: "",
  },
  ...stressSuites,
  ...simSuites,
  {
    kind: "bench",
    name: "functions",
    about: "the CPU time of every function and of the common casts, beside DuckDB's nearest SQL",
    program: "packages/dataset/bench/everyday/functions.ts",
  },
  {
    kind: "bench",
    name: "failover",
    about: "the time without commits after a leader fails",
    program: "packages/consensus/bench/failover.ts",
  },
  {
    kind: "bench",
    name: "connections",
    about: "the memory of idle sessions",
    program: "packages/coord/bench/connections.ts",
  },
];

/** The root script of each kind. */
export const scriptOf: Readonly<Record<SuiteKind, string>> = {
  interop: "test:interop",
  stress: "test:stress",
  sim: "sim",
  bench: "bench",
};
