import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { eventually, freePorts, memoryOfProcess } from "@tutti/testkit";
import { createProject, type Project } from "../installed/project.ts";
import { packagesFor } from "../installed/tarballs.ts";

/** Returns a project with the tarballs and the sources of the example. */
export function installShop(): Project {
  const example = path.join(import.meta.dirname, "../../examples/shop");
  const project = createProject(packagesFor([example]));
  cpSync(path.join(example, "src"), path.join(project.folder, "src"), { recursive: true });
  return project;
}

/** The resources of one process. */
interface Usage {
  readonly megabytes: number;
  readonly handleCount: number;
}

/** One instance under a supervisor, which starts it again if it ends by itself. */
export class Instance {
  readonly url: string;
  readonly log: string[] = [];
  /** The number of times that it has ended by itself. */
  crashCount: number = 0;
  readonly #cwd: string;
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;

  constructor(cwd: string, env: NodeJS.ProcessEnv) {
    [this.#cwd, this.#env, this.url] = [cwd, env, `http://127.0.0.1:${env["SHOP_PORT"]}`];
    process.once("exit", () => this.#child?.kill("SIGKILL"));
  }

  start(): void {
    const child = spawn(process.execPath, ["src/service.ts"], {
      cwd: this.#cwd,
      env: this.#env,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#child = child;
    createInterface({ input: child.stderr }).on("line", (line) => this.log.push(line));
    child.once("exit", () => {
      if (this.#child !== child) return;
      this.crashCount += 1;
      this.start();
    });
  }

  signal(name: "SIGSTOP" | "SIGCONT" | "SIGUSR2"): void {
    this.#child?.kill(name);
  }

  /** After SIGTERM, the instance must end by itself, and without an error. */
  async stop(name: "SIGTERM" | "SIGKILL"): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill(name) !== true) return;
    const overdue = setTimeout(() => child.kill("SIGKILL"), 60_000);
    const [status] = (await once(child, "exit")) as [number | null];
    clearTimeout(overdue);
    if (name === "SIGTERM") assert.equal(status, 0, `no clean shutdown:\n${this.log.slice(-15).join("\n")}`);
  }

  /** Returns the body of a page, whatever its status is. */
  async read(page: string): Promise<string> {
    return await (await fetch(this.url + page, { signal: AbortSignal.timeout(15_000) })).text();
  }

  async untilHealthy(): Promise<void> {
    await eventually(async () => assert.equal(await this.read("/health"), "ok\n"));
  }

  usage(): Usage {
    const pid = this.#child?.pid ?? 0;
    return {
      megabytes: Math.round(memoryOfProcess(pid).privateBytes / 2 ** 20),
      handleCount: readdirSync(`/proc/${pid}/fd`).length,
    };
  }
}

export interface Shop {
  readonly project: Project;
  readonly instances: readonly Instance[];
  readonly lake: string;
  /** The addresses of the embedded topics for Kafka's clients. */
  readonly brokers: string;
}

/** Starts an instance for each data directory. */
export async function startShop(
  project: Project,
  {
    directories,
    lake = path.join(project.folder, "lake"),
    env,
  }: { readonly directories: readonly string[]; readonly lake?: string; readonly env?: NodeJS.ProcessEnv },
): Promise<Shop> {
  const free = await freePorts(4 * directories.length);
  const ports = directories.map(() => free.splice(0, 4));
  const members = ports.map((own) => ["127.0.0.1", ...own.slice(1)].join(":")).join();
  const common = { ...env, SHOP_LAKE: lake, SHOP_REPORT_MS: "15000", SHOP_MEMBERS: members };
  const instances = directories.map(
    (directory, index) =>
      new Instance(project.folder, {
        ...common,
        SHOP_ID: String(index + 1),
        SHOP_PORT: String(ports[index]?.[0]),
        SHOP_DATA: directory,
      }),
  );
  for (const instance of instances) instance.start();
  return { project, instances, lake, brokers: ports.map((own) => `127.0.0.1:${own[3]}`).join() };
}

/** Waits until exactly one instance runs the streams, and returns it. */
export function streamingInstance({ instances }: Pick<Shop, "instances">): Promise<Instance> {
  return eventually(async () => {
    const metrics = await Promise.all(instances.map((one) => one.read("/metrics")));
    const found = instances.filter((_, index) => /^tutti_stream_query.*"orders"/m.test(metrics[index] ?? ""));
    assert.equal(found.length, 1, "instances that run the streams");
    return found[0] as Instance;
  });
}

/** Keeps the logs of a run in a temporary file, and prints its name. */
export function writeLogs({ instances }: Shop): void {
  const file = path.join(mkdtempSync(path.join(tmpdir(), "tutti-shop-")), "instances.log");
  writeFileSync(file, instances.flatMap(({ log }) => log).join("\n"));
  console.log(`logs: ${file}`);
}
