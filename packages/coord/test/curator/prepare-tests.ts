import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import path from "node:path";
import { buildCommand } from "@tutti/testkit/build-command";

/** Curator's tests, ready to run. */
export interface PreparedTests {
  /** Full names of the test classes. */
  readonly classes: readonly string[];
  /** Class path with Curator's own harness, which runs Apache ZooKeeper. */
  readonly withApache: string;
  /** The same, but servers are processes of Tutti. */
  readonly withTutti: string;
  /** System properties of the JVM. */
  readonly properties: Readonly<Record<string, string>>;
}

/** Tools of the JDK. A runtime without them cannot compile. */
const tools = { javac: "jdk.compiler/com.sun.tools.javac.Main", jar: "jdk.jartool/sun.tools.jar.Main" } as const;

function javaFile(name: string): string {
  return path.join(import.meta.dirname, `${name}.java`);
}

function compile(name: string, { target, classPath }: { readonly target: string; readonly classPath: string }): string {
  mkdirSync(target, { recursive: true });
  execFileSync("java", ["-m", tools.javac, "-nowarn", "-d", target, "-cp", classPath, javaFile(name)], {
    stdio: "inherit",
  });
  return `${target}:${classPath}`;
}

/** As in Curator's build, the names of test classes begin with `Test`. */
function classesIn(jar: string): string[] {
  const entries = execFileSync("java", ["-m", tools.jar, "tf", jar], { encoding: "utf8" }).split("\n");
  return entries
    .filter((entry) => /\/Test[^/$]*\.class$/.test(entry))
    .map((entry) => entry.slice(0, -".class".length).replaceAll("/", "."));
}

/** Compiles our part of the harness into `directory`, and finds the test classes. `fetched` ends with `/*`. */
export function prepareTests(fetched: string, directory: string): PreparedTests {
  const lib = path.dirname(fetched);
  const jars = readdirSync(lib).map((name) => path.join(lib, name));
  const withApache = compile("RunTests", { target: path.join(directory, "run"), classPath: jars.join(":") });
  const adapter = { target: path.join(directory, "servers"), classPath: withApache };
  return {
    classes: jars
      .filter((name) => name.endsWith("-tests.jar"))
      .flatMap(classesIn)
      .toSorted(),
    withApache,
    withTutti: compile("ZooKeeperServerEmbeddedAdapter", adapter),
    properties: { "tutti.server": [process.execPath, buildCommand("coord"), "serve", "--config"].join("\n") },
  };
}
