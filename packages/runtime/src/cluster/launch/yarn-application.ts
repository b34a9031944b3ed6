import { formatAddress } from "@tutti/stdx";
import { exitCodes } from "@tutti/stdx/server";
import { noMasterStatus, type LaunchRequest } from "./launcher.ts";

/** The distributed shell copies these files from `HOME/NAME/APPLICATION/` on HDFS into each container. */
export const stagedFiles = { archive: "program.tar.gz", secret: "secret", tls: "tls", script: "start.sh" } as const;

export const applicationName = "tutti";

/** The settings of an application, with their defaults applied. */
export interface YarnSettings {
  readonly queue: string | undefined;
  readonly slotCount: number;
  readonly memoryMiB: number;
  readonly masterWaitMs: number;
  readonly classPath: string;
}

/** The JVM of the application master has a heap of half of this. */
const masterMiB = 512;

const quoted = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** Returns the script of a container. It restarts a failed worker, which is faster than a new container. */
export function startScript(
  { master, env = {} }: LaunchRequest,
  { slotCount, memoryMiB, masterWaitMs }: YarnSettings,
): string {
  const flags = `--master ${quoted(formatAddress(master))} --master-wait-ms ${masterWaitMs} --slots ${slotCount}`;
  const variables = Object.entries(env).map(([name, value]) => quoted(`${name}=${value}`));
  return `set -e
mkdir program work
tar -xzf ${stagedFiles.archive} -C program
export TUTTI_SECRET="$(cat ${stagedFiles.secret})" TMPDIR="$PWD/work" PATH="$PWD/program:$PWD/program/node_modules/.bin:$PATH"
export TUTTI_TLS="$(cat ${stagedFiles.tls})" ${variables.join(" ")}
cd program
for attempt in 1 2 3 4; do
  status=0
  node node_modules/.bin/tutti worker ${flags} --memory ${Math.floor(memoryMiB * 0.8)}m || status=$?
  case $status in 0|${exitCodes.usage}|${noMasterStatus}) break;; esac
done
exit $status
`;
}

interface Submission {
  readonly id: string;
  readonly count: number;
  /** The home directory on HDFS. */
  readonly home: string;
}

/**
 * Returns the body that submits an application. Hadoop's distributed shell is its master, and starts a container for
 * each worker.
 */
export function submissionOf({ id, count, home }: Submission, settings: YarnSettings): object {
  // The master reads the containers' command from the file shellCommands, after two bytes of length.
  const command = Buffer.from(`..bash ${stagedFiles.script}`);
  command.writeUInt16BE(command.length - 2);
  const flags = {
    num_containers: count,
    container_memory: settings.memoryMiB,
    container_vcores: settings.slotCount,
    appname: applicationName,
    homedir: quoted(home),
    localized_files: Object.values(stagedFiles).join(","),
  };
  const words = [
    `echo ${command.toString("base64")} | base64 -d > shellCommands && $JAVA_HOME/bin/java -Xmx${masterMiB / 2}m`,
    "org.apache.hadoop.yarn.applications.distributedshell.ApplicationMaster",
    ...Object.entries(flags).map(([name, value]) => `--${name} ${value}`),
    "1><LOG_DIR>/stdout 2><LOG_DIR>/stderr",
  ];
  return {
    "application-id": id,
    "application-name": applicationName,
    "application-type": "TUTTI",
    "max-app-attempts": 1,
    queue: settings.queue,
    resource: { memory: masterMiB, vCores: 1 },
    "am-container-spec": {
      commands: { command: words.join(" ") },
      environment: { entry: [{ key: "CLASSPATH", value: settings.classPath }] },
    },
  };
}
