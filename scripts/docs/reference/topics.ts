// The contents of the API reference: one page for each task of each package. The sidebar and the landing pages follow this list.
import { functionCategories } from "../function-categories.ts";

/** A page of the reference. An export is on the first page of its entry point that accepts it. */
export interface Topic {
  readonly title: string;
  /** File name of the page. */
  readonly page: string;
  /** The entry point after the package's name, such as `/recipes`. Default: the main one. */
  readonly entry?: string;
  /** Accepts exports by name. Without `names` and `files`, the page has all that no other page accepts. */
  readonly names?: RegExp;
  /** Accepts the column functions of these files. */
  readonly files?: readonly string[];
  /** The methods of `Session` that a page of types belongs to. The page begins with links to them. */
  readonly calls?: readonly string[];
}

/** Pages under one heading of the sidebar. */
export interface TopicGroup {
  readonly title: string;
  readonly topics: readonly Topic[];
}

/** The reference of one package. */
export interface PackageTopics {
  readonly name: string;
  readonly summary: string;
  /** The guide to read first. */
  readonly guide: string;
  readonly groups: readonly TopicGroup[];
}

type Row = readonly [title: string, page: string, names?: RegExp | undefined, calls?: readonly string[]];

function group(title: string, entry: string, ...rows: readonly Row[]): TopicGroup {
  return {
    title,
    topics: rows.map(([text, page, names, calls]) => ({
      title: text,
      page,
      entry,
      ...(names && { names }),
      ...(calls && { calls }),
    })),
  };
}

/** Returns a group in which each page is a whole entry point with the same name. */
function entries(title: string, ...rows: readonly Row[]): TopicGroup {
  return { title, topics: rows.map(([text, page]) => ({ title: text, page, entry: `/${page}` })) };
}

const coord: readonly TopicGroup[] = [
  group(
    "Client",
    "",
    ["Connect", "connect", /^(connect|ConnectOptions|SharedDirectory|ClientTls|Logger|ByteChannel\w*|Dialable)$/],
    ["Session", "session", /^Session(Events|State)?$/],
    ["Read and write nodes", "nodes", undefined, ["create", "get", "getAs", "set", "delete", "exists", "children"]],
    ["Watch for changes", "watches", /Watch/, ["watch", "get", "exists", "children", "unwatch"]],
    ["Transactions", "transactions", /^Transaction/, ["transaction"]],
    ["Handle errors", "errors", /Error|AnswerCode/],
  ),
  group(
    "Recipes",
    "/recipes",
    ["Locks and semaphores", "locks"],
    ["Elect a leader, schedule tasks", "election", /Election|Leader|Schedule|Tick/],
    ["Queues", "queues", /Queue|Claim/],
    ["Counters and barriers", "counters", /Counter|Barrier/],
    ["Share values and settings", "values", /Setting|Shared|Cache|PersistentNode/],
    ["Groups and discovery", "groups", /Group|Service|Discovery|Registration/],
    ["Shards", "shards", /Partition/],
  ),
  entries("Servers", ["Run a server or an ensemble", "server"], ["Test with faults", "testing"]),
];

const topics: readonly TopicGroup[] = [
  group(
    "Client",
    "",
    ["Open or connect", "open"],
    ["Topic", "topic", /^(Portable)?Topic$/],
    ["Records and offsets", "records", /^(bytes|json|text|Header|ReadOptions)$|Record$|Codec|Position|Offset|Lag/],
    ["Consume in a group", "consumers", /Consume|Handler|Retry|Failure|^Group|^Reset/],
    ["ACLs", "acls", /Acl/],
    ["Transactions", "transactions", /Transaction|Producer/],
    ["Handle errors", "errors", /Error/],
  ),
  entries("Servers", ["Serve Kafka's clients", "server"], ["Test with faults", "testing"]),
];

const runtime: readonly TopicGroup[] = [
  group(
    "Threads",
    "",
    ["Create an executor", "create", /^create\w*Executor|ExecutorOptions|StateOptions|Logger|^nativeMemory/],
    ["Executor", "executor", /^(Executor|Submitter)$/],
    ["Actors and streams", "actors", /^(Actor\w*|PoolSubmitter|PoolCallOptions|UntypedExport)$/],
    ["Pools for services", "pools", /^(createPool|Pool\w*|Durations)$/],
    [
      "Options of calls",
      "calls",
      /^(Call|Close|Map|Run)Options|MapProgress|Awaitable|^reportProgress|^callSignal|ProgressSource/,
    ],
    [
      "Share and move values",
      "values",
      /broadcast|closures|^mov|^transfer|^export|Bindings|ModuleReference|perThread|registerClass|ClassCodec/i,
    ],
    [
      "Observe jobs",
      "events",
      /Progress|trace|Event|Failure|Outline|Measures|Report|Monitor|WebAddress|WorkCounts|Profile|PlanLine|FunctionTime/i,
    ],
    ["Define stages and tasks", "jobs"],
    ["Handle errors", "errors", /Error|Refusal/],
  ),
  group(
    "Clusters",
    "/cluster",
    ["Run a cluster", "cluster"],
    ["Send a project", "projects", /Project|ProgramOptions|Omission/],
    ["Launch on Kubernetes or YARN", "launchers", /Launch|Kubernetes|Pod|Yarn/],
  ),
];

const dataset: readonly TopicGroup[] = [
  group("Start", "", ["Create a context, run SQL", "context"], ["Handle errors", "errors", /Error|Warning/]),
  group(
    "DataFrames",
    "",
    ["DataFrame", "data-frame", /^DataFrame$/],
    ["Column", "column", /^Column$/],
    [
      "Read and write files",
      "files",
      /^Frame(Reader|Writer)|(Read|^Write|^ExcelWrite|^Table)Options|^TypesOption$|Mode$|^Written(Frame|Table)$|^ArrowInput$/,
    ],
    ["Group, pivot and window", "groups", /^(Grouped|(Open)?Pivoted)Frame|^window$|^Window$|OrderKey|State/],
    ["NULLs and statistics", "statistics", /^(Gaps|FrameStatistics)$/],
    ["Options of queries", "queries", /^(Collect|Arrow|Explain|Join|PrintSchema|Query|Show)|Async/],
    [
      "Schemas and values",
      "schemas",
      /^(t|struct|int|decimal|interval|timestamp|(long|data)?type|field|schema|literal|columns|(row|shape)(of)?)$/i,
    ],
  ),
  {
    title: "Column functions",
    topics: functionCategories.map(({ title, page, files }) => ({ title, page: `functions-${page}`, files })),
  },
  group(
    "RDDs",
    "",
    ["Rdd", "rdd", /^(Rdd|(Pair)?Transformations|Actions)$/],
    [
      "Options, keys and results",
      "rdd-types",
      /^(Action|RddCollect|Partition(er)?|Sample|Sort)Options|Key$|^(Accumulator|Broadcast|Aggregator|Histogram|SavedFiles|Statistics|StorageLevel|Widen)$/,
    ],
  ),
  entries(
    "Streams",
    ["Query a stream", "streaming"],
    ["Read and write Kafka", "kafka"],
    ["Read and write znodes", "znodes"],
    ["DStreams", "dstream"],
  ),
  group(
    "Machine learning",
    "/ml",
    [
      "Prepare features",
      "ml-features",
      /hashing|imputer|ngram|onehot|pca|word|scaler|indexer|^label|tfidf|token|vector|sparse|unseen|^idf|normalizer|bucket|quantile/i,
    ],
    ["Linear models and Bayes", "ml-linear", /linear|logistic|penalty|bayes/i],
    ["Trees and ensembles", "ml-trees", /tree|forest|boosting/i],
    ["Cluster and recommend", "ml-clusters", /kmeans|cluster|^als/i],
    ["Evaluate and tune", "ml-evaluation", /evaluate|scores|confusion|crossvalidat|split|classes|classcolumns/i],
    ["Pipelines and models", "ml-pipelines"],
  ),
  entries("Other engines", ["Graphs", "graph"], ["MapReduce", "mapreduce"], ["Run on Spark", "spark"]),
  {
    title: "Write a connector",
    topics: [
      {
        title: "Sources and sinks",
        page: "table-sources",
        names:
          /Table|Scan|Split|Write|Task|^Filter|Pushdown|RowCheck|CsvBatch|Delimited|StoredName|ColumnStatistics|ModuleFunction|Secrets|^Spark(Cluster|DataSource|Save)/,
      },
      { title: "Storage and contract tests", page: "tables", entry: "/tables" },
    ],
  },
];

const connectors: readonly TopicGroup[] = [
  entries("Databases", ["PostgreSQL", "postgres"], ["MySQL", "mysql"], ["Cassandra", "cassandra"], ["HBase", "hbase"]),
  entries("Tables in files", ["Delta Lake", "delta"], ["Iceberg", "iceberg"], ["Hive", "hive"]),
];

const consensus: readonly TopicGroup[] = [
  group(
    "Replication",
    "",
    ["Open and use a replica", "replica"],
    [
      "Members and clients of a service",
      "service",
      /startReplica|ReplicaMember|ReplicaServer|connectMachine|MachineClient|ClientCall|(Changes|Query)Options|Positioned/,
    ],
    [
      "Typed machines",
      "typed",
      /Typed|[cC]ommand|Queries|MachineDefinition|defineMachine|Migration|[cC]hange(sOf|Events)|copyState|Backup|readStale|repairReplica|takeSnapshot|versionInForce/,
    ],
    ["Write a state machine", "machine", /Machine|^Prepare|Chunks/],
    ["Choose a protocol", "protocols", /paxos|zab|protocol|timing|ticks/i],
    ["Disks, networks and clocks", "ports", /Disk|Transport|Network|Clock|^Link|MemberAddress/],
    ["Seed and recover", "recovery", /seed|recover/i],
    ["Single-decree Paxos", "decree", /Accept|Ballot|Decree|Proposer|Quorum|majority/],
    ["Handle errors", "errors", /Error/],
  ),
  entries("Testing", ["Simulate faults", "sim"], ["Check histories", "check"]),
];

export const packageTopics: readonly PackageTopics[] = [
  {
    name: "coord",
    summary: "Locks, elections and ZooKeeper's nodes, sessions and watches.",
    guide: "znodes",
    groups: coord,
  },
  {
    name: "topics",
    summary: "A durable log with Kafka's topics, groups and transactions.",
    guide: "topics",
    groups: topics,
  },
  {
    name: "dataset",
    summary: "DataFrames, SQL, RDDs, streams, graphs and machine learning.",
    guide: "dataframe",
    groups: dataset,
  },
  { name: "connectors", summary: "Databases and table formats as DataFrames.", guide: "tables", groups: connectors },
  { name: "runtime", summary: "Functions and jobs on threads and on clusters.", guide: "executor", groups: runtime },
  {
    name: "consensus",
    summary: "Replicated state machines with ZAB or Paxos, and their simulator.",
    guide: "paxos-and-zab",
    groups: consensus,
  },
];
