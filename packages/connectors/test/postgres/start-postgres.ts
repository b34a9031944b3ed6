import { execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { eventually, fetchFromConda, freePorts, makeCertificate } from "@tutti/testkit";

/** A server on loopback, with a password, TLS and the collation en-US. */
export interface TestPostgres {
  /** Without the password. */
  readonly url: string;
  readonly password: string;
  readonly certificate: string;
  /** The directory of the programs. */
  readonly bin: string;
  /** Runs statements with `psql`, and returns its lines. */
  readonly psql: (sql: string) => readonly string[];
  readonly start: () => Promise<void>;
  /** `crash` skips the shutdown checkpoint. */
  readonly stop: (how?: "fast" | "crash") => Promise<void>;
  readonly close: () => Promise<void>;
}

const keepsAccess: readonly string[] = [
  ...["--reuid=65534", "--regid=65534", "--clear-groups", "--securebits=+no_setuid_fixup"],
  ...["--inh-caps=+dac_override", "--ambient-caps=+dac_override"],
];

export async function startPostgres(bin: string = fetchFromConda("postgresql", "18")): Promise<TestPostgres> {
  const directory = mkdtempSync(path.join(tmpdir(), "tutti-postgres-"));
  const [port = 0] = await freePorts(1);
  const password = "s3cret/p@ss w%rd";
  const { key, cert } = makeCertificate();
  // PostgreSQL does not run as root.
  const user = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : undefined;
  const files = Object.entries({ password, key, cert }).map(([name, content]) => {
    writeFileSync(path.join(directory, name), content, { mode: 0o600 });
    return path.join(directory, name);
  });
  if (user !== undefined) for (const name of [directory, ...files]) chownSync(name, user.uid, user.gid);
  const options = { cwd: directory };
  // That user may be unable to enter the clone, which has the programs. Then it keeps root's right to pass directories.
  const needsRight =
    user !== undefined && spawnSync(path.join(bin, "initdb"), ["--version"], { ...user, ...options }).status !== 0;
  const commandOf = (program: string, args: readonly string[]): [string, readonly string[], { readonly cwd: string }] =>
    needsRight
      ? ["setpriv", [...keepsAccess, path.join(bin, program), ...args], options]
      : [path.join(bin, program), args, { ...user, ...options }];
  const locale = ["-E", "UTF8", "--locale-provider=icu", "--icu-locale=en-US", "--locale=C"];
  execFileSync(
    ...commandOf("initdb", [
      "-D",
      "data",
      "-U",
      "tester",
      "-A",
      "scram-sha-256",
      "--pwfile=password",
      "--no-sync",
      ...locale,
    ]),
  );
  const url = `postgres://tester@127.0.0.1:${port}/postgres`;
  const psql = (sql: string): readonly string[] => {
    const env = { ...process.env, PGPASSWORD: password, PGSSLMODE: "disable", PGCLIENTENCODING: "UTF8" };
    const result = spawnSync(path.join(bin, "psql"), ["-XqAt", "-v", "ON_ERROR_STOP=1", url], {
      input: sql,
      env,
      encoding: "utf8",
    });
    if (result.status !== 0) throw new Error(`psql failed: ${result.stderr}`);
    return result.stdout.split("\n").slice(0, -1);
  };
  let server: ChildProcess | undefined;
  const start = async (): Promise<void> => {
    // The connector must not depend on the zone or the styles of the server.
    const settings = [
      "fsync=off",
      "ssl=on",
      `ssl_key_file=${directory}/key`,
      `ssl_cert_file=${directory}/cert`,
      "TimeZone=Asia/Kathmandu",
      "DateStyle=German",
      "IntervalStyle=sql_standard",
    ];
    const args = [
      "-D",
      "data",
      "-h",
      "127.0.0.1",
      "-p",
      String(port),
      "-k",
      "",
      ...settings.flatMap((one) => ["-c", one]),
    ];
    const [program, words, how] = commandOf("postgres", args);
    server = spawn(program, words, { ...how, stdio: "ignore" });
    await eventually(() => psql("SELECT 1"), 60_000);
  };
  const stop: TestPostgres["stop"] = async (how = "fast") => {
    const stopping = server;
    server = undefined;
    if (stopping?.kill(how === "fast" ? "SIGINT" : "SIGQUIT") === true) await once(stopping, "exit");
  };
  process.once("exit", () => server?.kill("SIGQUIT"));
  await start();
  const close = async (): Promise<void> => {
    await stop("crash");
    rmSync(directory, { recursive: true, force: true });
  };
  return { url, password, certificate: cert, bin, psql, start, stop, close };
}
