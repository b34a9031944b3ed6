/** A link, by the name of a page in docs/guide. */
function page(text: string, name: string): { readonly text: string; readonly link: string } {
  return { text, link: `/guide/${name}` };
}

/** In the order of the page that lists them. */
const recipes = [
  page("Locks and semaphores", "recipes/lock"),
  page("Election", "recipes/election"),
  page("Scheduled tasks, cron jobs", "recipes/schedule"),
  page("Barriers", "recipes/barrier"),
  page("Queues", "recipes/queue"),
  page("Groups, discovery, partitions", "recipes/group"),
  page("Settings, counters, caches", "recipes/settings"),
];

export const comingFrom = [
  page("ZooKeeper and its clients", "from-zookeeper"),
  page("etcd, Consul, Redis locks", "from-etcd"),
  page("Spark, PySpark, Streaming", "from-spark"),
  page("Kafka", "from-kafka"),
  page("Hadoop MapReduce", "mapreduce"),
];

export const packageGuides = [
  {
    text: "@tutti/dataset",
    items: [
      page("A report from CSV files", "report"),
      page("DataFrames", "dataframe"),
      page("Spark SQL", "sql"),
      page("SQL jobs", "sql-jobs"),
      page("Files", "files"),
      page("S3, Google Cloud and Azure", "buckets"),
      page("Excel, Arrow and Avro", "formats"),
      page("Joins", "joins"),
      page("Windows", "windows"),
      page("Queries and JSON in a server", "in-a-server"),
      page("Pivot and unpivot", "pivot"),
      page("Dates and times", "dates"),
      page("NULL", "nulls"),
      page("Functions", "functions"),
      page("Differences from Spark", "function-differences"),
      page("UDFs", "udf"),
      page("Models and APIs", "models"),
      page("Charts", "charts"),
      page("Streaming", "streaming"),
      page("Read and write Kafka", "kafka"),
      page("RDDs", "rdd"),
      page("Graphs", "graph"),
      page("Machine learning", "ml"),
      page("Run on Apache Spark", "spark"),
      page("Spark reference", "spark-reference"),
    ],
  },
  {
    text: "@tutti/connectors",
    items: [
      page("Tables and databases", "tables"),
      page("Delta Lake", "delta"),
      page("PostgreSQL", "postgres"),
      page("From Kafka to PostgreSQL", "kafka-to-postgres"),
    ],
  },
  {
    text: "@tutti/coord",
    items: [
      page("Znodes and sessions", "znodes"),
      page("A service on three instances", "three-instances"),
      page("Client", "client"),
      { ...page("Recipes", "recipes/"), collapsed: true, items: recipes },
      page("Shutdown", "shutdown"),
      page("Testing with faults", "testing"),
      page("Ensembles", "ensemble"),
      page("Server and command line", "server"),
    ],
  },
  {
    text: "@tutti/topics",
    items: [
      page("Topics", "topics"),
      page("Retries and dead letters", "retries"),
      page("TLS and SASL", "topics-security"),
    ],
  },
  {
    text: "@tutti/runtime",
    items: [
      page("Threads and jobs", "executor"),
      page("Modules and state", "modules"),
      page("Run a job on a cluster", "cluster-job"),
      page("Clusters", "cluster"),
      page("Kubernetes, YARN, Compose", "deploy"),
    ],
  },
  {
    text: "@tutti/consensus",
    items: [page("Replicate a state machine", "replication"), page("Simulator", "simulator")],
  },
];

/** A collapsed group opens by itself on its own pages. */
export const guideSidebar = [
  {
    text: "Start",
    items: [
      page("Install", "install"),
      page("First steps", "start"),
      page("Where each feature runs", "where-it-runs"),
      page("Beside other libraries", "comparison"),
      page("In your project", "in-your-project"),
      { text: "Examples", link: "/examples/" },
    ],
  },
  ...[
    ...packageGuides,
    {
      text: "In production",
      items: [
        page("Guarantees", "guarantees"),
        page("Errors", "errors"),
        page("Warnings", "warnings"),
        page("Operating", "operating"),
        page("Backups and migration", "backups"),
        page("Upgrading", "upgrading"),
        page("Security", "security"),
        page("Measurements", "measured"),
      ],
    },
    { text: "Coming from", items: comingFrom },
  ].map((group) => ({ ...group, collapsed: true })),
];
