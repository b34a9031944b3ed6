import { readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { listenInDirectory } from "@tutti/link/sockets";
import { CoordMachine } from "../core/coord-machine.ts";
import type { PipelineOptions } from "../pipeline/connection-services.ts";
import { Pipeline } from "../pipeline/pipeline.ts";
import type { PipelineEnvironment } from "../ports/pipeline-environment.ts";
import { digestOf } from "../server/digest-of.ts";
import { serveSocket } from "../server/socket-host.ts";
import { DirectoryLog } from "./directory-log.ts";
import { checkNotRemoved, hostSocketOf } from "./host-claim.ts";
import { LogFile } from "./log-file.ts";
import { listMembers, type MemberWatch, watchMember } from "./member.ts";

const int32Max = 0x7fff_ffff;
const reapIntervalMs = 60_000;
const reapCountMax = 10_000;
const claimCheckMs = 500;
/** On Windows, the probe of a blocked member can wait for long. */
const probeMsMax = 500;

/** The pipeline gets no ticks, so it expires nothing. Clients limit the size of their requests themselves. */
const options: PipelineOptions = {
  serverId: 1,
  tickTimeMs: int32Max,
  sessionTimeoutMsMin: int32Max,
  sessionTimeoutMsMax: int32Max,
  frameBytesMax: int32Max - 4,
  outstandingPerConnectionMax: 1000,
  outstandingMax: 1000,
  outstandingBytesMax: 16 * 1024 * 1024,
  superDigest: undefined,
  superSubject: undefined,
  superSaslUser: undefined,
  requiredSchemes: new Set(),
  ensembleNames: new Set(),
  digestEnabled: true,
  audit: false,
};

const environment: PipelineEnvironment = {
  monotonicMs: () => process.uptime() * 1000,
  wallMs: () => BigInt(Date.now()),
  newPassword: () => new Uint8Array(16),
  digestOf: (userAndPassword) => digestOf(userAndPassword, "sha1"),
  beginSasl: () => undefined,
  answerWord: () => "",
  emit: () => undefined,
};

/** Serves the tree in a folder until the thread ends. The member with this id must have the claim. */
export async function serveDirectory(folder: string, id: string): Promise<void> {
  const checkClaim = (): void => checkNotRemoved(folder, join("host", id));
  const machine = new CoordMachine({ extendedTypesEnabled: true, enforceQuota: false, reconfigEnabled: false });
  const replication = new DirectoryLog({ machine, file: new LogFile(folder), checkClaim });
  await replication.recover();
  const pipeline = new Pipeline(options, { machine, replication, environment });
  const watch = createMemberWatches(folder, pipeline);
  pipeline.onSessionCreated = (password) => void watch(hexOf(password));
  replication.listen(pipeline);
  // The sessions of dead members end before the first request, so that nobody finds their locks held.
  const owners = Array.from(machine.sessions.all.values(), ({ password }) => hexOf(password));
  const probes = [...owners, ...listMembers(folder)].map((member) => watch(member).hasEnded);
  await Promise.race([Promise.all(probes), new Promise((resolve) => setTimeout(resolve, probeMsMax))]);
  // Hosts may be short commands, so each reaps at its start.
  pipeline.reap(reapCountMax);
  setInterval(() => pipeline.reap(reapCountMax), reapIntervalMs);
  setInterval(checkClaim, claimCheckMs);
  const server = createServer((socket) => {
    serveSocket(socket, pipeline, {
      remoteAddress: "127.0.0.1",
      remoteName: "directory",
      isSecure: true,
      subjects: [],
      unsentBytesMax: int32Max,
      passwordFor: ({ password }) => password ?? undefined,
    });
  });
  await listenInDirectory(server, folder, hostSocketOf(id));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

/** Returns a function that watches a member. When the member has ended, its sessions end and its files are removed. */
function createMemberWatches(folder: string, pipeline: Pipeline): (id: string) => MemberWatch {
  const watches = new Map<string, MemberWatch>();
  const end = (id: string): void => {
    watches.delete(id);
    pipeline.endSessionsOf(Buffer.from(id, "hex"));
    for (const name of readdirSync(folder).filter((one) => one.startsWith(id)))
      rmSync(join(folder, name), { recursive: true, force: true });
  };
  return (id) => {
    const watch = watches.get(id) ?? watchMember(folder, id, () => end(id));
    watches.set(id, watch);
    return watch;
  };
}
