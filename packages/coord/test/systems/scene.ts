import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createTally, type Tally } from "@tutti/testkit";

/** Time for one step. A JVM takes a minute to start on a busy machine. */
const stepMsMax = 300_000;
const opened = [
  "java.lang",
  "java.lang.invoke",
  "java.lang.reflect",
  "java.io",
  "java.net",
  "java.nio",
  "java.util",
  "java.util.concurrent",
  "java.util.concurrent.atomic",
  "sun.nio.ch",
  "sun.nio.cs",
  "sun.security.action",
  "jdk.internal.misc",
  "jdk.internal.ref",
];

/** The processes, files and checks of one suite with real servers. */
export class Scene {
  readonly directory: string = mkdtempSync(join(tmpdir(), "tutti-system-"));
  /** The start of a command line for a small JVM. */
  readonly java: readonly string[] = [
    ...["java", "-Xmx320m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.net.preferIPv4Stack=true"],
    `-Djava.io.tmpdir=${this.directory}`,
    ...opened.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
  ];
  readonly #tally: Tally;
  readonly #processes = new Map<string, ChildProcess>();

  constructor(tally: Tally) {
    this.#tally = tally;
  }

  /** Writes a file below the directory, and returns its path. */
  write(name: string, text: string): string {
    const path = join(this.directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }

  /** Returns the text of a file below the directory; "" if it does not exist. */
  read(name: string): string {
    const path = join(this.directory, name);
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }

  /** Starts a program with an empty log, in a process group that also holds the JVMs that it starts. */
  start(name: string, [command = "", ...words]: readonly string[], env: NodeJS.ProcessEnv = {}): ChildProcess {
    const log = openSync(join(this.directory, `${name}.log`), "w");
    const child = spawn(command, words, {
      cwd: this.directory,
      detached: true,
      env: { ...process.env, ...env },
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    this.#processes.set(name, child);
    return child;
  }

  /** Runs a program to its end, and returns true if it succeeds. */
  async run(name: string, command: readonly string[]): Promise<boolean> {
    const timer = setTimeout(() => this.kill(name), stepMsMax);
    const [status] = (await once(this.start(name, command), "exit").finally(() => clearTimeout(timer))) as [
      number | null,
    ];
    this.#processes.delete(name);
    return status === 0;
  }

  /** Compiles a Java file of this folder, and returns the directory of its classes. */
  async compile(name: string, classPath: string): Promise<string> {
    const classes = join(this.directory, "classes");
    const source = fileURLToPath(new URL(name, import.meta.url));
    if (await this.run("javac", ["javac", "-proc:none", "-nowarn", "-cp", classPath, "-d", classes, source]))
      return classes;
    throw new Error(this.read("javac.log"));
  }

  /** Ends a program and its children with SIGKILL. */
  kill(name: string): void {
    const id = this.#processes.get(name)?.pid;
    this.#processes.delete(name);
    try {
      if (id !== undefined) process.kill(-id, "SIGKILL");
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== "ESRCH") throw thrown;
    }
  }

  /** Stops a program with SIGSTOP for a while. */
  async pause(name: string, durationMs: number): Promise<void> {
    this.#processes.get(name)?.kill("SIGSTOP");
    await sleep(durationMs);
    this.#processes.get(name)?.kill("SIGCONT");
  }

  killAll(): void {
    for (const name of this.#processes.keys()) this.kill(name);
  }

  isRunning(name: string): boolean {
    const child = this.#processes.get(name);
    return child?.exitCode === null && child.signalCode === null;
  }

  /** True if the log of a program has this text. */
  hasLogged(name: string, text: RegExp): boolean {
    return text.test(this.read(`${name}.log`));
  }

  /** Counts a check. The suite continues if it fails. */
  check(name: string, isTrue: boolean): void {
    this.#tally.record(name, isTrue ? undefined : "not true");
    if (isTrue) console.log(`ok ${name}`);
  }

  /** Repeats a check until it is true. The suite ends if that takes too long. */
  async until(name: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    const endMs = performance.now() + stepMsMax;
    while (!(await isTrue())) {
      if (performance.now() > endMs) throw new Error(`not true within ${stepMsMax} ms: ${name}`);
      await sleep(1000);
    }
    this.check(name, true);
  }
}

/** Runs a suite, ends its processes, and sets the exit status. Keeps the logs if it fails. */
export async function runScene(steps: (scene: Scene) => Promise<void>): Promise<void> {
  const tally = createTally();
  const scene = new Scene(tally);
  process.once("exit", () => scene.killAll());
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
  await tally.check("all steps", () => steps(scene));
  scene.killAll();
  process.exitCode = tally.finish();
  if (process.exitCode === 0) rmSync(scene.directory, { recursive: true, force: true, maxRetries: 10 });
  else console.error(`logs: ${scene.directory}`);
}

/** Formats settings as Hadoop and HBase read them. */
export function siteXml(settings: Readonly<Record<string, string | number | boolean>>): string {
  const lines = Object.entries(settings).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
  );
  return `<configuration>\n${lines.join("\n")}\n</configuration>\n`;
}
