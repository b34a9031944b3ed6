// HDFS with automatic failover: two NameNodes on a shared folder of edits, each with its failover controller (ZKFC), whose
// nodes have a digest ACL. Kills a NameNode, the ensemble's leader, and the other NameNode with its ZKFC. It has no flags.
import { createHash } from "node:crypto";
import { cpSync, mkdirSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchFromMaven, freePorts } from "@tutti/testkit";
import { runScene, type Scene, siteXml } from "./scene.ts";
import { startThreeServers } from "./three-servers.ts";

type Name = "a" | "b";
type Ports = Readonly<Record<Name, readonly number[]>>;

const artifacts = ["hadoop-hdfs", "hadoop-hdfs-client", "hadoop-common"].map((name) => ({
  group: "org.apache.hadoop",
  name,
  version: "3.4.1",
}));
const { classPath } = fetchFromMaven("hdfs-failover", artifacts);
const logging = [
  "log4j.rootLogger=INFO,out",
  "log4j.appender.out=org.apache.log4j.ConsoleAppender",
  "log4j.appender.out.layout=org.apache.log4j.SimpleLayout",
];
const standby = /Successfully transitioned .* to standby/;

/** `ports` has those of RPC, HTTP and the ZKFC. */
function configure(scene: Scene, name: Name, { ports, connectString }: { ports: Ports; connectString: string }): void {
  // The jars have no web pages, and a NameNode does not start without their folders.
  for (const folder of ["shared", `conf-${name}/webapps/hdfs`, `conf-${name}/webapps/static`])
    mkdirSync(join(scene.directory, folder), { recursive: true });
  const core = {
    "fs.defaultFS": "hdfs://pair",
    "hadoop.tmp.dir": join(scene.directory, `data-${name}`),
    "ha.zookeeper.quorum": connectString,
    "ha.zookeeper.auth": "digest:zkfc:example",
    "ha.zookeeper.acl": `digest:zkfc:${createHash("sha1").update("zkfc:example").digest("base64")}:rwcda`,
  };
  const hdfs = {
    "dfs.nameservices": "pair",
    "dfs.ha.namenodes.pair": "a,b",
    "dfs.ha.namenode.id": name,
    "dfs.ha.automatic-failover.enabled": true,
    "dfs.namenode.rpc-address.pair.a": `127.0.0.1:${ports.a[0]}`,
    "dfs.namenode.rpc-address.pair.b": `127.0.0.1:${ports.b[0]}`,
    "dfs.namenode.http-address.pair.a": `127.0.0.1:${ports.a[1]}`,
    "dfs.namenode.http-address.pair.b": `127.0.0.1:${ports.b[1]}`,
    "dfs.namenode.shared.edits.dir": `file://${scene.directory}/shared`,
    "dfs.ha.zkfc.port": ports[name][2] ?? 0,
    "dfs.ha.fencing.methods": "shell(true)",
  };
  scene.write(`conf-${name}/core-site.xml`, siteXml(core));
  scene.write(`conf-${name}/hdfs-site.xml`, siteXml(hdfs));
  scene.write(`conf-${name}/log4j.properties`, logging.join("\n"));
}

await runScene(async (scene) => {
  const servers = await startThreeServers(scene);
  const free = await freePorts(6);
  const ports: Ports = { a: free.slice(0, 3), b: free.slice(3) };
  for (const name of ["a", "b"] as const) configure(scene, name, { ports, connectString: servers.connectString });
  const hadoop = (name: Name, main: string): readonly string[] => [
    ...scene.java,
    "-cp",
    `${scene.directory}/conf-${name}:${classPath}`,
    `org.apache.hadoop.hdfs.${main}`,
  ];
  const nameNode = (name: Name): readonly string[] => hadoop(name, "server.namenode.NameNode");
  const controller = (name: Name): readonly string[] => hadoop(name, "tools.DFSZKFailoverController");
  const start = (name: Name): void => {
    scene.start(`namenode-${name}`, nameNode(name));
    scene.start(`zkfc-${name}`, controller(name));
  };
  // Only the active NameNode responds with 200.
  const call = (name: Name, path: string, operation: "MKDIRS" | "GETFILESTATUS"): Promise<boolean> => {
    const url = `http://127.0.0.1:${ports[name][1]}/webhdfs/v1${path}?op=${operation}&user.name=${userInfo().username}`;
    return fetch(url, { method: operation === "MKDIRS" ? "PUT" : "GET", signal: AbortSignal.timeout(60_000) }).then(
      async (response) => (await response.text(), response.ok),
      () => false,
    );
  };

  scene.check("the NameNode is formatted", await scene.run("format", [...nameNode("a"), "-format", "-nonInteractive"]));
  cpSync(join(scene.directory, "data-a/dfs/name"), join(scene.directory, "data-b/dfs/name"), { recursive: true });
  scene.check(
    "the ZKFC creates its nodes",
    await scene.run("format-zk", [...controller("a"), "-formatZK", "-nonInteractive"]),
  );
  start("a");
  await scene.until("a is active", () => call("a", "/first", "MKDIRS"));
  start("b");
  await scene.until("b stands by", () => scene.hasLogged("zkfc-b", standby));

  scene.kill("namenode-a");
  await scene.until("b is active after NameNode a is killed, and has the folder", () =>
    call("b", "/first", "GETFILESTATUS"),
  );
  scene.kill("zkfc-a");
  start("a");
  await scene.until("a stands by", () => scene.hasLogged("zkfc-a", standby));

  await servers.killLeader();
  await sleep(15_000);
  await scene.until("b takes writes after the ensemble's leader is killed", () => call("b", "/second", "MKDIRS"));
  scene.check("a still stands by", !(await call("a", "/", "GETFILESTATUS")));

  scene.kill("zkfc-b");
  scene.kill("namenode-b");
  await scene.until("a is active after the session of b has expired", () => call("a", "/second", "GETFILESTATUS"));
});
