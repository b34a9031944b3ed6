import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { brotliDecompressSync } from "node:zlib";
import { createProject, type Project } from "../../../../../e2e/installed/project.ts";
import { packagesFor } from "../../../../../e2e/installed/tarballs.ts";
import { jarText } from "../../../src/spark/javascript/jar.ts";
import { newestSpark, sparkClassPath, startSpark } from "../start-spark.ts";
import { buildJar } from "./build-jar.ts";

const root = path.join(import.meta.dirname, "../../../../..");
const copied = [
  "examples/on-spark/{src/*,expected.txt}",
  "packages/runtime/test/executor/{job-contract,tasks}.ts",
  "packages/dataset/test/{rdd/rdd-contract,rdd/operations,frame/js-functions-contract}.ts",
  "packages/dataset/test/spark/javascript/{*.on-spark,udf-programs,process-tree}.ts",
  // The models of the RDD operations compare keys with these.
  "packages/dataset/src/rdd/{key,shuffle/sort-order}.ts",
  "packages/stdx/src/days.ts",
];

/** Copies the tests into a project, where they import the installed packages instead of the sources. */
export function copyTests(project: Project): void {
  for (const file of globSync(copied, { cwd: root })) {
    const text = readFileSync(path.join(root, file), "utf8")
      .replaceAll(/"[./]+\/src(\/\w+)?\/index\.ts"/g, `"@tutti/${file.split("/")[1]}$1"`)
      .replace(/[./]+\/base\/dataset-error\.ts/, "@tutti/dataset")
      .replace('{ copyDate } from "@tutti/stdx"', '{ copyDate } from "../../../stdx/src/days.ts"');
    project.write(file, text);
  }
  const test = {
    include: ["packages/**/*.on-spark.ts"],
    fileParallelism: false,
    testTimeout: 600_000,
    hookTimeout: 600_000,
  };
  project.write("vitest.config.js", `export default ${JSON.stringify({ test })};`);
}

function installTests(): Project {
  const { devDependencies } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8")) as Record<
    string,
    Record<string, string>
  >;
  const tools = ["vitest", "fast-check"].map((name) => `${name}@${devDependencies?.[name]}`);
  const project = createProject([...packagesFor([path.join(root, "examples/on-spark")]), ...tools]);
  copyTests(project);
  return project;
}

/** Runs the files `*.on-spark.ts` from the tarballs, on clusters with two executor processes. */
export function javaScriptChecks(pattern: string = ""): Record<string, () => Promise<void>> {
  let project: Project | undefined;
  const runOn = async (classPath: string): Promise<void> => {
    project ??= installTests();
    const server = await startSpark(
      {
        "spark.master": "local-cluster[2,1,1024]",
        "spark.locality.wait": "0",
        "spark.eventLog.enabled": "true",
        "spark.eventLog.compress": "false",
        "spark.eventLog.dir": ".",
      },
      undefined,
      { classPath },
    );
    try {
      const env = {
        ...process.env,
        NODE_PATH: undefined,
        SPARK_REMOTE: server.address,
        SPARK_HOME: server.directory,
        SPARK_PID: String(server.processId),
      };
      const vitest = spawn(process.execPath, ["node_modules/vitest/vitest.mjs", "run", "-t", pattern], {
        cwd: project.folder,
        env,
        stdio: "inherit",
      });
      assert.equal((await once(vitest, "exit"))[0], 0);
    } finally {
      await server.stop();
    }
  };
  return {
    "the Java sources give the committed jar, byte for byte": async () =>
      assert.ok(buildJar().equals(brotliDecompressSync(Buffer.from(jarText, "base64")))),
    "JavaScript on the oldest Spark": () => runOn(sparkClassPath()),
    "JavaScript on the newest Spark": () => runOn(newestSpark().classPath),
  };
}
