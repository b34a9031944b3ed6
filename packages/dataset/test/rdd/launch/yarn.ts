// Runs jobs on a real ResourceManager, NodeManager and HDFS, with workers that have only the shipped archive:
// `npm run test:interop -- yarn [--archive FILE | --packs FOLDER]`. Without a file, it builds the archive from tarballs of the packages.
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, globSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import path from "node:path";
import { parseArgs, promisify } from "node:util";
import { startClusterExecutor, yarnLauncher, type ClusterExecutor, type YarnOptions } from "@tutti/runtime/cluster";
import { createTally, eventually, makeCertificate, runTool } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";
import { startHdfs } from "../../files/hdfs/start-hdfs.ts";
import { installPackages } from "./install-packages.ts";
import { startYarn } from "./start-yarn.ts";

const { values } = parseArgs({ options: { archive: { type: "string" }, packs: { type: "string" } } });
const folder = mkdtempSync(path.join(tmpdir(), "tutti-archive-"));

const project = path.join(folder, "project");
installPackages(project, { packs: values.packs });

function buildArchive(): string {
  const pack = 'await (await import("@tutti/runtime/cluster")).packProject("../program.tar.gz")';
  runTool([process.execPath, "--input-type=module", "--eval", pack], { cwd: project, timeout: 900_000 });
  return path.join(folder, "program.tar.gz");
}

const archive = values.archive ?? buildArchive();
const hdfs = await startHdfs();
const yarn = await startYarn(hdfs.address).catch(async (thrown: unknown) => {
  await hdfs.stop();
  throw thrown;
});
const { resourceManager, classPath } = yarn;
const base: YarnOptions = {
  resourceManager,
  classPath,
  nameNode: `http://${hdfs.address}`,
  archive,
  memoryBytes: 2 ** 30,
};
const secret = `it's a "$ecret" of 32 bytes or more\n`;
const start = (options: Partial<YarnOptions>): Promise<ClusterExecutor> =>
  startClusterExecutor({
    launch: yarnLauncher({ ...base, ...options }),
    workersMin: 2,
    listen: { host: "127.0.0.1", port: 0 },
    secret: Buffer.from(secret),
  });

/** Returns the command lines of the processes in containers. */
function commandsInContainers(): string[] {
  return globSync("/proc/[0-9]*").flatMap((process) => {
    try {
      const isInside = readlinkSync(`${process}/cwd`).startsWith(`${yarn.directory}/tmp`);
      return isInside ? readFileSync(`${process}/cmdline`, "utf8") : [];
    } catch {
      // The process has ended, or belongs to another user.
      return [];
    }
  });
}

const untilNothingIsLeft = (): Promise<void> =>
  eventually(async () => {
    assert.deepEqual(commandsInContainers(), []);
    const { username } = userInfo();
    const listing = await fetch(
      `${base.nameNode}/webhdfs/v1/user/${username}/tutti?op=LISTSTATUS&user.name=${username}`,
    );
    assert.doesNotMatch(await listing.text(), /application_/);
  });

const tally = createTally();
try {
  await tally.check(
    "workers in containers run a shuffle, scale, survive a kill, and end with the executor",
    async () => {
      const executor = await start({});
      const tutti = createContext({ executor });
      try {
        const numbers = tutti.range(0, 1000, { partitionCount: 8 });
        const counts = numbers.map((id): [number, number] => [id % 2, 1]).reduceByKey((a, b) => a + b);
        assert.deepEqual(await counts.values().collect(), [500, 500]);
        const programs = await numbers
          .map(() => process.execPath)
          .distinct()
          .collect();
        assert.ok(
          programs.every((program) => program.includes("/container_")),
          programs.join(),
        );
        assert.ok(commandsInContainers().every((command) => !command.includes('ecret"')));
        process.kill(await executor.submit(() => process.pid), "SIGKILL");
        assert.deepEqual(await counts.values().collect(), [500, 500]);
        await executor.scale(3);
        assert.equal(commandsInContainers().filter((command) => command.includes("tutti\0worker")).length, 3);
      } finally {
        await tutti.close();
      }
      await untilNothingIsLeft();
    },
  );

  await tally.check("a killed container is replaced, with TLS and the launcher's own archive", async () => {
    copyFileSync(path.join(import.meta.dirname, "replace-main.ts"), path.join(project, "main.ts"));
    const { cert, key } = makeCertificate();
    const settings = JSON.stringify({ yarn: { ...base, archive: undefined }, tls: { cert, key, ca: cert } });
    const options = { cwd: project, env: { ...process.env, TZ: "Asia/Tokyo", SETTINGS: settings }, timeout: 400_000 };
    console.log((await promisify(execFile)(process.execPath, ["main.ts"], options)).stdout.trim());
    await untilNothingIsLeft();
  });

  writeFileSync(path.join(folder, "broken.tar.gz"), "no archive");
  const failures: readonly (readonly [string, Partial<YarnOptions>, RegExp])[] = [
    ["an unknown queue", { queue: "nope" }, /unknown queue: nope/],
    ["a wrong class path", { classPath: "/nope" }, /Could not find or load main class/],
    ["a broken archive", {}, /ended as FAILED.*failed.*yarn logs/s],
  ];
  for (const [name, options, error] of failures) {
    await tally.check(`${name} is reported before the timeout, and leaves nothing`, async () => {
      const starting = start({ ...options, archive: path.join(folder, "broken.tar.gz") });
      await assert.rejects(starting, { code: "no-workers", message: error });
      await untilNothingIsLeft();
    });
  }

  await tally.check("a killed driver leaves no worker and no files behind", async () => {
    const env = { ...process.env, LAUNCHER: JSON.stringify({ ...base, masterWaitMs: 5_000 }) };
    const args = ["--conditions=@tutti/source", path.join(import.meta.dirname, "driver-main.ts")];
    const driver = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "inherit"] });
    await Promise.race([once(driver.stdout, "data"), once(driver, "exit")]);
    driver.kill("SIGKILL");
    assert.ok(commandsInContainers().some((command) => command.includes("tutti\0worker")));
    await untilNothingIsLeft();
  });
} finally {
  yarn.stop();
  await hdfs.stop();
  rmSync(folder, { recursive: true });
}
process.exitCode = tally.finish();
