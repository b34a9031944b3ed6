import { mkdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import type { DuckDBConnection } from "@duckdb/node-api";
import type { Benchmark, BenchmarkCase } from "@tutti/testkit";
import { createProject, type Project } from "../../../e2e/installed/project.ts";
import { tarballs } from "../../../e2e/installed/tarballs.ts";
import manifest from "../package.json" with { type: "json" };
import type { Context } from "../src/index.ts";
import { eventsSql } from "./everyday/events.ts";
import { inputSql, jobs, programOf, scripts, type Library, type Script } from "./everyday/scripts.ts";

const rowCount = 500_000;
const references = { DuckDB: "DuckDB's binding", polars: "nodejs-polars" };

/** `npm run bench -- everyday`: the CPU time of whole scripts and of common expressions, on the installed packages. */
export const benchmark: Benchmark = {
  name: "everyday",
  async open() {
    const project = createProject([...tarballs(), `nodejs-polars@${manifest.devDependencies["nodejs-polars"]}`]);
    const installed = (file: string): Promise<unknown> =>
      import(pathToFileURL(path.join(project.folder, "node_modules", file)).href);
    // This process resolves `@tutti/runtime` to sources, which a tarball lacks.
    const runtime = "node_modules/@tutti/runtime/package.json";
    project.write(
      runtime,
      readFileSync(path.join(project.folder, runtime), "utf8").replaceAll("@tutti/source", "unused"),
    );
    const { createContext } = (await installed("@tutti/dataset/dist/index.js")) as typeof import("../src/index.ts");
    const { DuckDBInstance } = (await installed("@duckdb/node-api/lib/index.js")) as typeof import("@duckdb/node-api");
    const tutti = createContext();
    const engine = await (await DuckDBInstance.create()).connect();
    const data = createProject();
    const events = path.join(data.folder, "events.parquet");
    for (const folder of ["many", "logs"]) mkdirSync(path.join(data.folder, folder));
    await engine.run(
      `SET TimeZone = 'UTC'; ${inputSql(data.folder)}; COPY (${eventsSql(rowCount)}) TO '${events}'; CREATE VIEW events AS FROM '${events}'`,
    );
    tutti.read.parquet(events).createOrReplaceTempView("events");
    const cases = [...scriptCases(project, data), ...expressionCases(tutti, engine)];
    protect(project);
    return { cases, close: () => tutti.close() };
  },
};

/** The scripts run in `data`, with an empty home folder and without a compile cache, as on a first run in a container. */
function scriptCases(project: Project, data: Project): readonly BenchmarkCase[] {
  const home = path.join(data.folder, "home");
  const env = { HOME: home, USERPROFILE: home, XDG_CACHE_HOME: undefined, NODE_COMPILE_CACHE: undefined };
  let fileCount = 0;
  let lastMs = 0;
  const runnerOf = (script: Script, library: Library): (() => unknown) => {
    const file = `job-${fileCount++}.mjs`;
    project.write(file, programOf(script, library));
    return () => {
      for (const folder of [home, path.join(data.folder, "out")]) rmSync(folder, { recursive: true, force: true });
      mkdirSync(home);
      const output = data.run([process.execPath, path.join(project.folder, file)], { env });
      const { result, user, system } = JSON.parse(output) as NodeJS.CpuUsage & { readonly result: unknown };
      lastMs = (user + system) / 1000;
      return result;
    };
  };
  const casesOf = (kind: string, all: typeof scripts, peer: keyof typeof references): readonly BenchmarkCase[] =>
    Object.entries(all)
      .filter(([, script]) => peer in script)
      .map(([name, script]) => ({
        name: `${kind}: ${name}, beside ${peer}`,
        group: `${kind}s beside ${peer}`,
        unit: "runs",
        unitCount: 1,
        reference: references[peer],
        ...(peer === "DuckDB" && { targetRatioMax: 1.6 }),
        runOurs: runnerOf(script, "Tutti"),
        runReference: runnerOf(script, peer),
        lastTimeMs: () => lastMs,
        hasCpuRatio: false,
      }));
  return [
    ...casesOf("script", scripts, "DuckDB"),
    ...casesOf("job", jobs, "DuckDB"),
    ...casesOf("script", scripts, "polars"),
  ];
}

/** Makes a project read-only until this process exits. */
function protect(project: Project): void {
  project.run(["chmod", "-R", "a-w", "."]);
  process.prependListener("exit", () => project.run(["chmod", "-R", "u+w", "."]));
}

/** The input is clean, so both sides must have the same digest of an expression's values. */
const digests: Readonly<Record<string, string>> = {
  text: "sum(length(v))",
  number: "round(avg(v), 1)",
  time: "year(max(v))",
  flag: "count_if(v)",
};

function expressionCases(tutti: Context, engine: DuckDBConnection): readonly BenchmarkCase[] {
  let lastMs = 0;
  const timed = async (run: () => Promise<unknown>): Promise<unknown> => {
    const before = process.cpuUsage();
    const result = await run();
    const { user, system } = process.cpuUsage(before);
    lastMs = (user + system) / 1000;
    return result;
  };
  const lines = readFileSync(new URL("everyday/expressions.txt", import.meta.url), "utf8").match(/^\w.*/gm) ?? [];
  return lines.map((line) => {
    const [name, kind = "", spark = "", duck = spark] = line.split(" ;; ");
    const queryOf = (sql: string): string =>
      `select cast(${digests[kind]} as double) as d from (${sql.startsWith("select") ? sql : `select ${sql} as v from events`})`;
    return {
      name: `expression: ${name}`,
      group: "expressions",
      unit: "rows",
      unitCount: rowCount,
      reference: references.DuckDB,
      targetRatioMax: 3,
      runOurs: () => timed(() => tutti.sparkSql(queryOf(spark)).collect()),
      runReference: () => timed(async () => (await engine.runAndReadAll(queryOf(duck))).getRowObjectsJS()),
      lastTimeMs: () => lastMs,
      hasCpuRatio: false,
    };
  });
}
