// Spark's standalone cluster with `spark.deploy.recoveryMode=ZOOKEEPER`: two masters, a worker, and a program that runs a
// job each second. Kills the master, then the ensemble's leader. It has no flags.
import { symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchFromMaven, freePorts } from "@tutti/testkit";
import { runScene, type Scene } from "./scene.ts";
import { startThreeServers } from "./three-servers.ts";

const { classPath } = fetchFromMaven("spark-standalone", [
  { group: "org.apache.spark", name: "spark-core_2.13", version: "4.0.1" },
]);
const elected = /I have been elected leader/;

interface Cluster {
  readonly startMaster: (name: "a" | "b") => void;
  readonly startWorker: () => void;
  readonly startDriver: () => void;
}

async function prepareCluster(scene: Scene, connectString: string): Promise<Cluster> {
  const [a, b, webA, webB, worker, webWorker] = await freePorts(6);
  const masters = `spark://127.0.0.1:${a},127.0.0.1:${b}`;
  const classes = await scene.compile("Jobs.java", classPath);
  // A worker starts executors with the jars of SPARK_HOME.
  const home = dirname(scene.write("home/RELEASE", ""));
  symlinkSync(dirname(classPath), join(home, "jars"));
  const env = {
    SPARK_HOME: home,
    SPARK_LOCAL_IP: "127.0.0.1",
    SPARK_LOCAL_HOSTNAME: "127.0.0.1",
    SPARK_SCALA_VERSION: "2.13",
  };
  const start = (name: string, words: readonly string[]): void =>
    void scene.start(name, [...scene.java, "-cp", `${classes}:${classPath}`, ...words], env);
  const addressOf = (port: number | undefined, web: number | undefined): readonly string[] =>
    `--host 127.0.0.1 --port ${port} --webui-port ${web}`.split(" ");
  const recovery = ["-Dspark.deploy.recoveryMode=ZOOKEEPER", `-Dspark.deploy.zookeeper.url=${connectString}`];
  return {
    startMaster: (name) =>
      start(name, [
        ...recovery,
        "-Dspark.master.rest.enabled=false",
        "org.apache.spark.deploy.master.Master",
        ...(name === "a" ? addressOf(a, webA) : addressOf(b, webB)),
      ]),
    startWorker: () =>
      start("worker", [
        "org.apache.spark.deploy.worker.Worker",
        ...addressOf(worker, webWorker),
        ...["--cores", "1", "--memory", "600m", "--work-dir", join(scene.directory, "executors"), masters],
      ]),
    startDriver: () =>
      start("driver", [
        ...["-Xmx500m", `-Dspark.master=${masters}`, "-Dspark.ui.enabled=false", "-Dspark.driver.host=127.0.0.1"],
        ...["-Dspark.executor.memory=500m", `-Dspark.executor.extraClassPath=${classes}`],
        ...["-Dspark.executor.extraJavaOptions=-XX:+UseSerialGC -XX:TieredStopAtLevel=1", "Jobs"],
      ]),
  };
}

await runScene(async (scene) => {
  const servers = await startThreeServers(scene);
  const { startMaster, startWorker, startDriver } = await prepareCluster(scene, servers.connectString);
  const jobCount = (): number => scene.read("driver.log").match(/^sum 30$/gm)?.length ?? 0;
  const jobsContinue = (name: string, before = jobCount()): Promise<void> =>
    scene.until(name, () => jobCount() > before + 1);

  startMaster("a");
  await scene.until("master a is elected", () => scene.hasLogged("a", elected));
  startMaster("b");
  startWorker();
  await scene.until("the worker is registered", () => scene.hasLogged("worker", /Successfully registered with master/));
  startDriver();
  await jobsContinue("jobs run");
  scene.check("master b stands by", !scene.hasLogged("b", elected));

  scene.kill("a");
  await scene.until("master b is elected after a is killed", () => scene.hasLogged("b", elected));
  await scene.until("b recovers its state from the ensemble", () => scene.hasLogged("b", /Recovery complete/));
  scene.check("b knows the program", scene.hasLogged("b", /Application has been re-registered/));
  scene.check("b knows the worker", scene.hasLogged("b", /Worker has been re-registered/));
  await jobsContinue("jobs continue under b");

  // A master that loses its connection to the ensemble exits, by Spark's design. So another one must stand by.
  startMaster("a");
  await scene.until("a is connected again", () => scene.hasLogged("a", /State change: CONNECTED/));
  await servers.killLeader();
  await sleep(10_000);
  if (scene.hasLogged("b", /Leadership has been revoked/))
    await scene.until("a takes over from b, which lost its connection", () =>
      scene.hasLogged("a", /Recovery complete/),
    );
  else scene.check("a still stands by", !scene.hasLogged("a", elected));
  await jobsContinue("jobs continue after the ensemble's leader is killed");
});
