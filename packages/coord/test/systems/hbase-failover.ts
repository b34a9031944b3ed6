// HBase in distributed mode on a local folder: two masters, a region server, and a client that writes and reads rows. Kills
// the active master, then the ensemble's leader. It has no flags.
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fetchFromMaven, freePorts } from "@tutti/testkit";
import { runScene, siteXml } from "./scene.ts";
import { startThreeServers } from "./three-servers.ts";

const jars = fetchFromMaven("hbase-failover", [
  { group: "org.apache.hbase", name: "hbase-server", version: "2.6.3" },
  { group: "org.slf4j", name: "slf4j-simple", version: "1.7.36" },
]).classPath;
/** It comes first on the class path, so that the servers log to their output. */
const logger = join(dirname(jars), readdirSync(dirname(jars)).find((name) => name.startsWith("slf4j-simple")) ?? "");
const active = /Master has completed initialization/;
const expired = /ABORTING|has expired|Session expired/;

await runScene(async (scene) => {
  const servers = await startThreeServers(scene);
  const [a, b, region] = await freePorts(3);
  const settings = {
    "hbase.cluster.distributed": true,
    "hbase.rootdir": `file://${scene.directory}/root`,
    "hbase.tmp.dir": `${scene.directory}/tmp`,
    "hbase.zookeeper.quorum": servers.connectString,
    "zookeeper.session.timeout": 20_000,
    "hbase.unsafe.stream.capability.enforce": false,
    "hbase.wal.provider": "filesystem",
    "hbase.master.info.port": -1,
    "hbase.regionserver.info.port": -1,
    "hbase.master.hostname": "localhost",
    "hbase.unsafe.regionserver.hostname": "localhost",
    "hbase.master.ipc.address": "127.0.0.1",
    "hbase.regionserver.ipc.address": "127.0.0.1",
    "hbase.regionserver.handler.count": 4,
  };
  const classes = await scene.compile("Rows.java", jars);
  const java = (name: string, port = 0): readonly string[] => {
    const site = siteXml({ ...settings, "hbase.master.port": port, "hbase.regionserver.port": port });
    return [
      ...scene.java,
      "-cp",
      [dirname(scene.write(`conf-${name}/hbase-site.xml`, site)), classes, logger, jars].join(":"),
    ];
  };
  const start = (name: string, port: number | undefined, main: string): void =>
    void scene.start(name, [...java(name, port), `org.apache.hadoop.hbase.${main}`, "start"]);
  const useTables = (...tables: readonly string[]): Promise<boolean> =>
    scene.run("rows", [...java("rows"), "Rows", ...tables]);

  start("a", a, "master.HMaster");
  start("region", region, "regionserver.HRegionServer");
  await scene.until("master a is active", () => scene.hasLogged("a", active));
  start("b", b, "master.HMaster");
  await scene.until("master b stands by", () => scene.hasLogged("b", /Another master is the active master/));
  await scene.until("a table is created, written and read", () => useTables("first"));

  scene.kill("a");
  await scene.until("master b is active after a is killed", () => scene.hasLogged("b", active));
  await servers.killLeader();
  await scene.until("a table is created after the ensemble's leader is killed, and both are read", () =>
    useTables("first", "second"),
  );
  scene.check("the session of b has lasted", !scene.hasLogged("b", expired));
  scene.check("the session of the region server has lasted", !scene.hasLogged("region", expired));
});
