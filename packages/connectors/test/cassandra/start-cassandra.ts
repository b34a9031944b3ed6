import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { eventually, fetchFromMaven, freePorts } from "@tutti/testkit";
import { Client } from "cassandra-driver";
import type { CassandraOptions } from "../../src/cassandra/index.ts";
import { startJava, type JavaServer } from "../interop/start-java.ts";

/** One node on loopback, which requires a login. */
export interface TestCassandra extends JavaServer {
  readonly options: Omit<CassandraOptions, "table"> & { readonly password: string };
  /** A client with the driver's default conversions, in the keyspace of the options. */
  readonly client: Client;
  readonly close: () => Promise<void>;
}

const opened = [
  ..."misc ref loader reflect math module util.jar".split(" ").map((name) => `java.base/jdk.internal.${name}`),
  ..."io nio net lang lang.module lang.reflect util util.concurrent util.concurrent.atomic"
    .split(" ")
    .map((name) => `java.base/java.${name}`),
  "java.base/sun.nio.ch",
  "java.sql/java.sql",
  "jdk.management/com.sun.management.internal",
];

export async function startCassandra(): Promise<TestCassandra> {
  const { classPath } = fetchFromMaven("cassandra-5.0.5", [
    { group: "org.apache.cassandra", name: "cassandra-all", version: "5.0.5" },
  ]);
  const cwd = mkdtempSync(path.join(tmpdir(), "tutti-cassandra-"));
  const [port = 0, storagePort = 0] = await freePorts(2);
  const settings = {
    num_tokens: 16,
    partitioner: "org.apache.cassandra.dht.Murmur3Partitioner",
    endpoint_snitch: "SimpleSnitch",
    authorizer: "CassandraAuthorizer",
    authenticator: "PasswordAuthenticator",
    commitlog_sync: "batch",
    listen_address: "127.0.0.1",
    rpc_address: "127.0.0.1",
    storage_port: storagePort,
    native_transport_port: port,
    seed_provider: [
      {
        class_name: "org.apache.cassandra.locator.SimpleSeedProvider",
        parameters: [{ seeds: `127.0.0.1:${storagePort}` }],
      },
    ],
  };
  writeFileSync(path.join(cwd, "cassandra.yaml"), JSON.stringify(settings));
  const properties = {
    config: `file://${cwd}/cassandra.yaml`,
    storagedir: cwd,
    triggers_dir: cwd,
    skip_wait_for_gossip_to_settle: 0,
    ring_delay_ms: 0,
    superuser_setup_delay_ms: 0,
  };
  const args = [
    "-Xmx768m",
    ...opened.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
    `-javaagent:${globSync(path.join(path.dirname(classPath), "jamm-*.jar"))[0]}`,
    ...Object.entries(properties).map(([name, value]) => `-Dcassandra.${name}=${value}`),
    "-Dcassandra-foreground=yes",
  ];
  const server = await startJava([...args, "-cp", classPath, "org.apache.cassandra.service.CassandraDaemon"], {
    cwd,
    port,
  });
  const place = { contactPoints: [`127.0.0.1:${port}`], localDataCenter: "datacenter1" };
  const client = new Client({ ...place, credentials: { username: "cassandra", password: "cassandra" } });
  await eventually(() => client.connect());
  const login = { user: "tester", password: "s3cret/p@ss" };
  await client.execute(
    `CREATE ROLE ${login.user} WITH SUPERUSER = true AND LOGIN = true AND PASSWORD = '${login.password}'`,
  );
  await client.execute("CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
  await client.execute("USE shop");
  return {
    ...server,
    options: { ...place, ...login, keyspace: "shop" },
    client,
    async close() {
      await client.shutdown();
      await server.kill();
      rmSync(cwd, { recursive: true });
    },
  };
}
