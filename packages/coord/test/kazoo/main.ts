// Runs the tests of kazoo, Python's ZooKeeper client, on three servers of Tutti. The tests start and stop the servers.
// `npm run test:interop -- kazoo [--sample] [--paxos]`; other arguments go to pytest, such as `-k lock`. kazoo comes from PyPI, unless
// KAZOO_PYTHON names a Python that has it.
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createTally, fetchFromPypi } from "@tutti/testkit";

/** This test gives servers only six seconds to stop. It always fails with Apache ZooKeeper 3.8.0, too. */
const failsOnApacheToo: ReadonlySet<string> = new Set(["test_read_only"]);

/** Tests that skip themselves with every server: two need Kerberos, and one checks the setup of kazoo's own CI. Any other skipped test is a failure. */
const alwaysSkipped: ReadonlySet<string> = new Set([
  "test_connect_gssapi_auth",
  "test_invalid_gssapi_auth",
  "test_zookeeper_version",
]);

/** The files of `--sample`: requests, watches and the most used recipes. */
const sampleFiles = ["test_client.py", "test_election.py", "test_lock.py", "test_watchers.py"];

const root = path.resolve(import.meta.dirname, "../../../..");
const requirements = ["kazoo==2.8.0", "pytest", "mock", "objgraph", "gevent", "eventlet", "pure-sasl", "setuptools"];

/** Returns the folder of the tests. */
function testsOf(python: string): string {
  const probe = "import os, kazoo.tests.test_client as t; print(os.path.dirname(t.__file__))";
  return execFileSync(python, ["-W", "ignore", "-c", probe], { encoding: "utf8" }).trim();
}

/**
 * Creates a program in place of java. kazoo starts servers with a Java command line that ends with the path of a
 * zoo.cfg.
 */
function shim(protocol: string): string {
  const main = path.join(root, "packages/coord/src/cli/main.ts");
  return `#!/bin/sh
ZK_SYSTEM_PROPERTIES= cfg=
for a do
  case $a in
  -Dzookeeper.DigestAuthenticationProvider.superDigest=*) ZK_SUPER_DIGEST=\${a#*=}; export ZK_SUPER_DIGEST ;;
  -Djava.security.auth.login.config=*) ZK_JAAS_CONFIG=\${a#*=}; export ZK_JAAS_CONFIG ;;
  esac
  case $a in -D*) ZK_SYSTEM_PROPERTIES="$ZK_SYSTEM_PROPERTIES\${a#-D}
" ;; esac
  cfg=$a
done
export ZK_SYSTEM_PROPERTIES="\${ZK_SYSTEM_PROPERTIES}zookeeper.tutti.protocol=${protocol}"
exec "${process.execPath}" --conditions=@tutti/source "${main}" serve --config "$cfg"
`;
}

interface Outcome {
  readonly name: string;
  readonly result: "passed" | "failure" | "error" | "skipped";
}

/** Reads the report of pytest. */
function outcomesIn(xml: string): Outcome[] {
  const cases = xml.matchAll(/<testcase [^>]*?\bname="([^"]*)"[^>]*?(\/>|>([\s\S]*?)<\/testcase>)/g);
  return [...cases].map(([, name = "", , body = ""]) => {
    const result = (["failure", "error", "skipped"] as const).find((tag) => body.includes(`<${tag}`));
    return { name, result: result ?? "passed" };
  });
}

const python = process.env["KAZOO_PYTHON"] ?? fetchFromPypi("kazoo", requirements);
const tests = testsOf(python);
const flags = process.argv.slice(2);
const files = flags.includes("--sample") ? sampleFiles.map((name) => path.join(tests, name)) : [tests];
const directory = mkdtempSync(path.join(tmpdir(), "tutti-kazoo-"));
const tally = createTally();
try {
  const java = path.join(directory, "java");
  writeFileSync(java, shim(flags.includes("--paxos") ? "paxos" : "zab"));
  chmodSync(java, 0o755);
  const env = {
    ...process.env,
    PATH: `${directory}:${process.env["PATH"] ?? ""}`,
    PYTHONDONTWRITEBYTECODE: "1",
    ZOOKEEPER_VERSION: "3.8.0",
    ZOOKEEPER_CLASSPATH: "unused",
  };
  const results = path.join(directory, "results.xml");
  const quiet = [`--junitxml=${results}`, "-q", "-rfEs", "-p", "no:cacheprovider", "-W", "ignore"];
  const args = [
    "-m",
    "pytest",
    ...quiet,
    ...files,
    ...flags.filter((flag) => flag !== "--sample" && flag !== "--paxos"),
  ];
  // pytest writes its logs into the working directory.
  const { status } = spawnSync(python, args, { cwd: directory, env, stdio: "inherit" });
  // Status 1 means that tests failed, which the report shows.
  if (status !== 0 && status !== 1) tally.record("pytest", `ended with ${status}`);
  for (const { name, result } of existsSync(results) ? outcomesIn(readFileSync(results, "utf8")) : []) {
    if (result === "skipped" && alwaysSkipped.has(name)) continue;
    if (result === "failure" && failsOnApacheToo.has(name)) console.log(`${name} fails with Apache ZooKeeper, too`);
    else tally.record(name, result === "passed" ? undefined : result);
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
process.exitCode = tally.finish();
