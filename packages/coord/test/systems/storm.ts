// Storm: two Nimbus, a supervisor, and a topology whose worker writes a line each second. Kills the leading Nimbus, the
// ensemble's leader, and the worker. It has no flags.
//
// Storm always listens on all interfaces. So this program fetches the jars, and runs itself again in a new network
// namespace that has only loopback.
import { spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { dirname, join } from "node:path";
import { fetchFromMaven, freePorts } from "@tutti/testkit";
import { runScene, type Scene } from "./scene.ts";
import { startThreeServers } from "./three-servers.ts";

type Name = "a" | "b" | "supervisor";

const { classPath } = fetchFromMaven(
  "storm",
  ["storm-server", "storm-client"].map((name) => ({ group: "org.apache.storm", name, version: "2.8.0" })),
);
const logging = `<configuration><appenders><Console name="out"><PatternLayout pattern="%d %p %c{1}: %m%n"/></Console></appenders>
<loggers><root level="info"><appender-ref ref="out"/></root></loggers></configuration>`;
const leading = /Accepting leadership/;

/** Writes the settings, and returns a function that gives the start of a daemon's command line. */
async function configure(scene: Scene, connectString: string): Promise<(name: Name) => readonly string[]> {
  const [a, b, supervisor, slot] = await freePorts(4);
  const home = join(scene.directory, "home");
  const logFile = scene.write("home/log4j2/worker.xml", logging);
  for (const folder of ["lib", "lib-worker"]) symlinkSync(dirname(classPath), join(home, folder));
  const jar = join(scene.directory, "ticks.jar");
  const classes = await scene.compile("Ticks.java", classPath);
  if (!(await scene.run("jar", ["jar", "cf", jar, "-C", classes, "."]))) throw new Error(scene.read("jar.log"));
  // Storm has one port for all servers, and appends it to each entry. So the entry ends with the last host.
  const colon = connectString.lastIndexOf(":");
  return (name) => {
    const settings = {
      "storm.zookeeper.servers": [connectString.slice(0, colon)],
      "storm.zookeeper.port": Number(connectString.slice(colon + 1)),
      "storm.local.dir": join(scene.directory, `data-${name}`),
      // A Nimbus is registered under the name of its host. The supervisor asks b for the leader.
      "storm.local.hostname": name === "a" ? "127.0.0.2" : "127.0.0.1",
      "nimbus.seeds": ["127.0.0.1"],
      "nimbus.thrift.port": name === "a" ? a : b,
      "nimbus.task.launch.secs": 240,
      "nimbus.task.timeout.secs": 120,
      "nimbus.code.sync.freq.secs": 5,
      "storm.metricstore.rocksdb.location": join(scene.directory, `metrics-${name}`),
      "supervisor.thrift.port": supervisor,
      "supervisor.slots.ports": [slot],
      "supervisor.worker.start.timeout.secs": 240,
      "supervisor.worker.timeout.secs": 120,
      "topology.min.replication.count": 2,
      "topology.max.replication.wait.time.sec": 150,
      "worker.childopts": "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
    };
    const file = scene.write(
      `home/conf/${name}.yaml`,
      Object.entries(settings)
        .map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`)
        .join(""),
    );
    const properties = [
      `-Dstorm.home=${home}`,
      `-Dstorm.log.dir=${scene.directory}/logs`,
      `-Dstorm.conf.file=${file}`,
      `-Dstorm.jar=${jar}`,
      `-Dlog4j.configurationFile=${logFile}`,
    ];
    return [...scene.java, ...properties, "-cp", `${classPath}:${jar}`];
  };
}

async function failOver(scene: Scene): Promise<void> {
  if (Object.keys(networkInterfaces()).some((name) => name !== "lo")) throw new Error("Storm must have loopback only");
  const servers = await startThreeServers(scene);
  const java = await configure(scene, servers.connectString);
  const start = (name: Name, main: string): void =>
    void scene.start(name, [...java(name), `org.apache.storm.daemon.${main}`]);
  const lines = (): readonly string[] => scene.read("ticks").split("\n").slice(0, -1);

  start("a", "nimbus.Nimbus");
  await scene.until("Nimbus a leads", () => scene.hasLogged("a", leading));
  const client = java("supervisor");
  start("b", "nimbus.Nimbus");
  start("supervisor", "supervisor.Supervisor");
  await scene.until("Nimbus b runs", () => scene.hasLogged("b", /Starting nimbus server/));
  await scene.until("the topology is submitted", () =>
    scene.run("submit", [...client, "Ticks", join(scene.directory, "ticks")]),
  );
  await scene.until("its worker runs", () => lines().length > 1);
  scene.check("b stands by", !scene.hasLogged("b", leading));

  scene.kill("a");
  await scene.until("Nimbus b leads after a is killed", () => scene.hasLogged("b", leading));
  await servers.killLeader();
  const count = lines().length;
  await scene.until("the worker continues after the ensemble's leader is killed", () => lines().length > count + 10);
  const worker = lines().at(-1);
  process.kill(Number(worker), "SIGKILL");
  await scene.until("a killed worker is started again", () => lines().at(-1) !== worker);
  scene.check("b still runs", scene.isRunning("b"));
}

if (process.argv.includes("--in-namespace")) await runScene(failOver);
else {
  const self = [process.execPath, ...process.execArgv, import.meta.filename, "--in-namespace"];
  const words = ["--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...self];
  const { status, error } = spawnSync("unshare", words, { stdio: "inherit" });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
}
