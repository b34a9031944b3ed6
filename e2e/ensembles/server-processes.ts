import { type ChildProcess, execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import path from "node:path";
import { eventually, freePorts, makeCertificate } from "@tutti/testkit";
import { createProject, type Project } from "../installed/project.ts";

export const serverKinds = ["coord", "topics"] as const;
export type ServerKind = (typeof serverKinds)[number];

export interface Outcome {
  readonly isOk: boolean;
  readonly output: string;
}

const portNames = ["client", "link", "metrics", "admin"] as const;
const allIds = [1, 2, 3, 4];
const host = "127.0.0.1";
const password = "example";

/** Up to four servers as processes of the installed command. Each has a folder with its configuration and `data`. */
export class ServerProcesses {
  readonly kind: ServerKind;
  /** The settings for the next start of a server. */
  readonly settings = { listed: [1, 2, 3], hasTls: false, acceptsSecret: false };
  /** The certificates that the servers trust. */
  ca = "";
  readonly #root = createProject();
  readonly #bin: string;
  readonly #ports: readonly number[];
  readonly #children = new Map<number, ChildProcess>();
  readonly #logs = new Map<number, string>();

  private constructor(kind: ServerKind, installed: Project, ports: readonly number[]) {
    this.kind = kind;
    this.#bin = path.join(installed.folder, "node_modules", ".bin");
    this.#ports = ports;
    const { cert, key } = makeCertificate();
    this.ca = cert;
    this.distribute("secret", "the first secret of the links");
    this.distribute("server.pem", key + cert);
    this.distribute("ca.pem", cert);
  }

  /** Runs a check with new servers, and kills them afterwards. */
  static async use(
    kind: ServerKind,
    installed: Project,
    check: (servers: ServerProcesses) => Promise<void>,
  ): Promise<void> {
    const servers = new ServerProcesses(kind, installed, await freePorts(allIds.length * portNames.length));
    try {
      await check(servers);
    } finally {
      await servers.stop(allIds, "SIGKILL");
    }
  }

  port(id: number, name: (typeof portNames)[number]): number {
    return this.#ports[(id - 1) * portNames.length + portNames.indexOf(name)] ?? 0;
  }

  get clientAddresses(): string {
    return this.settings.listed.map((id) => `${host}:${this.port(id, "client")}`).join();
  }

  /** Writes a file into the folder of each server. */
  distribute(name: string, text: string): void {
    for (const id of allIds) this.#root.write(`${id}/${name}`, text);
  }

  read(id: number, name: string): string {
    return readFileSync(path.join(this.#root.folder, String(id), name), "utf8");
  }

  /** Returns the output of a server since its last start. */
  logOf(id: number): string {
    return this.#logs.get(id) ?? "";
  }

  #entryOf(id: number): string {
    const client = this.port(id, "client");
    const link = this.port(id, "link");
    return this.kind === "coord" ? `${id}=${host}:${link}:0;${host}:${client}` : `${id}=${host}:${client}:${link}`;
  }

  #zooCfgOf(id: number): string {
    const { listed, hasTls, acceptsSecret } = this.settings;
    return [
      ...["dataDir=data", "tutti.secretFile=secret", "snapCount=100"],
      ...[`admin.serverAddress=${host}`, `admin.serverPort=${this.port(id, "admin")}`],
      "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
      ...[`metricsProvider.httpHost=${host}`, `metricsProvider.httpPort=${this.port(id, "metrics")}`],
      `DigestAuthenticationProvider.superDigest=super:${createHash("sha1").update(`super:${password}`).digest("base64")}`,
      ...listed.map((one) => `server.${this.#entryOf(one)}`),
      ...(hasTls
        ? ["sslQuorum=true", "ssl.quorum.keyStore.location=server.pem", "ssl.quorum.trustStore.location=ca.pem"]
        : []),
      ...(acceptsSecret ? ["tutti.acceptedSecretFile=accepted"] : []),
    ].join("\n");
  }

  #flagsOf(id: number): readonly string[] {
    if (this.kind === "coord") return ["--config", "zoo.cfg"];
    const { listed, hasTls, acceptsSecret } = this.settings;
    return [
      ...["--id", String(id), "--directory", "data", "--secret-file", "secret"],
      ...["--metrics-port", String(this.port(id, "metrics"))],
      ...listed.flatMap((one) => ["--server", this.#entryOf(one)]),
      ...(hasTls ? ["--tls-cert", "server.pem", "--tls-key", "server.pem", "--link-tls-ca", "ca.pem"] : []),
      ...(acceptsSecret ? ["--accepted-secret-file", "accepted"] : []),
    ];
  }

  /** Starts a server. `program`: the arguments of Node.js for another release. */
  start(id: number, program: readonly string[] = [path.join(this.#bin, `tutti-${this.kind}`)]): void {
    this.#root.write(`${id}/zoo.cfg`, this.#zooCfgOf(id));
    // Only at the first start. After that, the runbooks must keep the file.
    if (this.kind === "coord" && !this.#logs.has(id)) this.#root.write(`${id}/data/myid`, String(id));
    const cwd = path.join(this.#root.folder, String(id));
    const child = spawn(process.execPath, [...program, "serve", ...this.#flagsOf(id)], {
      cwd,
      stdio: ["ignore", "ignore", "pipe"],
    });
    this.#logs.set(id, "");
    child.stderr.on("data", (chunk: Buffer) => this.#logs.set(id, this.logOf(id) + chunk.toString()));
    this.#children.set(
      id,
      child.on("exit", () => this.#children.delete(id)),
    );
  }

  async stop(ids: readonly number[], signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const children = ids.flatMap((id) => this.#children.get(id) ?? []);
    const exits = children.map((child) => once(child, "exit"));
    for (const child of children) child.kill(signal);
    await Promise.all(exits);
  }

  /** Waits until servers have a leader, by metrics that all releases have. */
  async untilServing(ids: readonly number[] = this.settings.listed): Promise<void> {
    for (const id of ids) {
      await eventually(async () => {
        const url = `http://${host}:${this.port(id, "metrics")}/metrics`;
        const metrics = await fetch(url).then((response) => response.text(), String);
        if (!/^(tutti_topics_healthy|server_state\{state="(leader|follower|observer|standalone)"\}) 1$/m.test(metrics))
          throw new Error(`server ${id} does not serve:\n${this.logOf(id).slice(-2000)}`);
      });
    }
  }

  async restart(id: number): Promise<void> {
    await this.stop([id]);
    this.start(id);
    await this.untilServing([id]);
  }

  /** Runs a script in the folder of a server, with the variables that the runbooks name. */
  shell(id: number, script: string): Promise<Outcome> {
    const env = {
      ...process.env,
      PATH: [this.#bin, path.dirname(process.execPath), process.env["PATH"]].join(path.delimiter),
      SERVE_FLAGS: this.#flagsOf(id).join(" "),
      SERVER: this.#entryOf(4),
      PASSWORD: password,
      no_proxy: host,
      ADMIN: `http://${host}:${this.port(id, "admin")}`,
      METRICS: `http://${host}:${this.port(id, "metrics")}`,
      BACKUP: path.join(this.#root.folder, "backup"),
    };
    const options = { cwd: path.join(this.#root.folder, String(id)), env, timeout: 300_000 };
    return new Promise((resolve) => {
      execFile("sh", ["-ec", script], options, (error, stdout, stderr) =>
        resolve({ isOk: !error, output: stdout + stderr }),
      );
    });
  }
}
