import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { connect } from "@tutti/coord";
import { startServer } from "@tutti/coord/server";
import { askMaster } from "../../src/cluster/driver/ask-master.ts";
import type { PageView } from "../../src/monitor/summary/page-view.ts";
import type { MasterReport } from "../../src/cluster/wire/master-report.ts";
import {
  connectCluster,
  startMaster,
  startWorker,
  type ClusterDriver,
  type ClusterMaster,
  type MasterOptions,
  type WorkerSettings,
} from "../../src/cluster/index.ts";
import { type Executor } from "../../src/executor/executor.ts";

/** A cluster in this process. It starts ten times as fast as real processes, but its members cannot be killed. */
export interface LocalCluster {
  readonly coord: string;
  readonly directory: string;
  readonly open: (gate: string) => void;
  /** Returns the names of the gated tasks that have started. */
  readonly began: () => string[];
  readonly report: () => Promise<MasterReport>;
  /** Returns the data of the page. It needs the option `web` of masters. */
  readonly view: () => Promise<PageView>;
  /** Returns the stored data of detached jobs. */
  readonly blobs: () => Promise<readonly string[]>;
  readonly events: () => readonly Readonly<Record<string, unknown>>[];
  readonly startWorker: (settings?: WorkerSettings) => Promise<void>;
  /** Replaces the active master. */
  readonly replaceMaster: () => Promise<void>;
  /** Stops the master, and starts another one after `between`. */
  readonly restartMaster: (between: () => Promise<void>) => Promise<void>;
  /** Connects another driver. */
  readonly comeBack: (options?: { readonly env?: Readonly<Record<string, string>> }) => Promise<ClusterDriver>;
  readonly close: () => Promise<void>;
}

/** Returns a detached executor whose driver leaves no record when it closes, as if it had crashed. */
export function crashing(executor: Executor): Executor {
  if (executor.detached !== undefined) executor.detached.close = () => Promise.resolve();
  return executor;
}

export interface LocalOptions {
  readonly master?: Partial<MasterOptions>;
  readonly worker?: WorkerSettings;
  /** Default: 2. */
  readonly workerCount?: number;
  /** The nodes that earlier masters have left, by their path below the cluster's root. Their data is in base64. */
  readonly nodes?: Readonly<Record<string, string>>;
}

export async function startLocalCluster(options: LocalOptions = {}): Promise<LocalCluster> {
  const { workerCount = 2 } = options;
  const directory = mkdtempSync(path.join(tmpdir(), "tutti-local-"));
  const server = await startServer();
  if (options.nodes !== undefined) {
    const session = await connect(server);
    for (const [name, data] of Object.entries(options.nodes))
      await session.create(`/local${name}`, Buffer.from(data, "base64"), { parents: true });
    await session.close();
  }
  // Members close their sessions, so no test waits for a timeout. On a busy machine, short sessions would expire.
  const common = { coord: `${server.connectString}/local`, sessionTimeoutMs: 30_000 };
  const eventLog = path.join(directory, "events.jsonl");
  const openMaster = (): Promise<ClusterMaster> =>
    startMaster({ ...common, eventLog, speculation: false, ...options.master });
  let master = await openMaster();
  const closes = [() => master.close()];
  const start = async (settings: WorkerSettings = {}): Promise<void> => {
    const worker = await startWorker({ ...common, slotCount: 1, directory, ...options.worker, ...settings });
    closes.unshift(() => worker.close());
  };
  for (let count = 0; count < workerCount; count += 1) await start();
  return {
    coord: common.coord,
    directory,
    open: (gate) => writeFileSync(path.join(directory, `gate-${gate}`), ""),
    began: () => {
      const file = path.join(directory, "began");
      const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
      return lines.map((line) => line.split(" ")[0] ?? "").toSorted();
    },
    report: () => askMaster(common, { kind: "report" }),
    view: async () => (await (await fetch(`http://127.0.0.1:${master.webAddress?.port}/view`)).json()) as PageView,
    async blobs() {
      const session = await connect(server);
      const names = await session.children("/local/blobs");
      await session.close();
      return names;
    },
    events: () =>
      readFileSync(eventLog, "utf8")
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line) as Record<string, unknown>),
    startWorker: start,
    async replaceMaster() {
      const next = await openMaster();
      await master.close();
      master = next;
    },
    async restartMaster(between) {
      await master.close();
      await between();
      master = await openMaster();
    },
    async comeBack(given) {
      const driver = await connectCluster(common.coord, {
        ...given,
        sessionTimeoutMs: common.sessionTimeoutMs,
        masterWaitMs: 600_000,
        slotsMin: workerCount,
      });
      // A driver that a test has left open stands for a crashed one, whose name a later run may have taken.
      closes.unshift(() =>
        driver.close().catch((error: Error) => {
          if (!error.message.includes("another run of")) throw error;
        }),
      );
      return driver;
    },
    async close() {
      for (const close of closes) await close();
      await server.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
