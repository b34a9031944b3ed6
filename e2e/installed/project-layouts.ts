/** A kind of project. Its main module passes `work` to `compare` of `layout-runner.cjs`, directly and within another function. */
export interface Layout {
  readonly name: string;
  /** Arguments of Node.js. */
  readonly args: readonly string[];
  readonly manifest: object;
  readonly files: Readonly<Record<string, string>>;
}

export const zod = { zod: "4.6.7" } as const;

const mainWith = (specifier: string, runner = "./layout-runner.cjs"): string =>
  `import { compare } from "${runner}"; import { work } from "${specifier}"; compare([work, (x) => work(x)]);`;

const rules = `import { readdirSync } from "node:fs";
  const names = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".rule.js"));
  export const isValid = async (x) => (await Promise.all(names.map((name) => import("./" + name)))).every((rule) => rule.default(x));`;

export const layouts: readonly Layout[] = [
  {
    name: "plain ESM",
    args: ["main.js"],
    manifest: { type: "module", version: "3.1.0", imports: { "#rules": "./rules/index.js" } },
    files: {
      "rules/index.js": rules,
      "rules/positive.rule.js": "export default (x) => x > 0;",
      "café.js": `import { z } from "zod"; import { isValid } from "#rules"; import about from "./package.json" with { type: "json" };
        const small = z.number().max(5);
        export const work = async (x) => [about.version, small.safeParse(x).success, await isValid(x)];`,
      "main.js": mainWith("./café.js"),
    },
  },
  {
    name: "CommonJS",
    args: ["main.js"],
    manifest: {},
    files: {
      "lib/unit.txt": "kg",
      "lib/prices.json": '{ "tea": 7 }',
      "lib/unit.js": `const fs = require("node:fs"); module.exports = (x) => x + fs.readFileSync(__dirname + "/unit.txt", "utf8");`,
      "lib/index.js": `const { z } = require("zod"); const small = z.number().max(5);
        exports.work = (x) => [small.safeParse(x).success, require("./unit")(x * require("./prices").tea)];`,
      "main.js": `const { work } = require("./lib"); require("./layout-runner.cjs").compare([work, (x) => work(x), require("./lib/unit")]);`,
    },
  },
  ...["module", "commonjs"].map((type) => ({
    name: `TypeScript with tsx and path aliases, as ${type}`,
    args: type === "module" ? ["--import", "tsx", "main.ts"] : ["node_modules/tsx/dist/cli.mjs", "main.ts"],
    manifest: { type, devDependencies: { tsx: "4.23.16" } },
    files: {
      "tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
      "src/price.ts": "export enum Price { Tea = 7 }",
      "src/schema.ts":
        'import { z } from "zod"; export const small = z.number().max(5), parserOf = (schema) => (x) => schema.safeParse(x).success;',
      "src/work.ts": `import { z } from "zod"; import { Price } from "@/price"; import { parserOf, small } from "./schema.js";
        const format = new Intl.NumberFormat("en-US");
        export const made = parserOf(z.number().min(0));
        export const work = (x: number): unknown => [small.safeParse(x).success, format.format(1000 * x * Price.Tea)];`,
      "main.ts": `import { compare } from "./layout-runner.cjs"; import { made, work } from "@/work"; compare([work, (x) => work(x), made]);`,
    },
  })),
  {
    name: "a pnpm workspace",
    args: ["apps/jobs/main.js"],
    manifest: {},
    files: {
      "pnpm-workspace.yaml": 'packages: ["apps/*", "packages/*"]',
      ".gitignore": "dist",
      "packages/prices/package.json": JSON.stringify({
        name: "@shop/prices",
        type: "module",
        exports: "./dist/index.js",
        dependencies: zod,
      }),
      "packages/prices/dist/tea.js": "export const tea = 7;",
      "packages/prices/dist/index.js": `import { z } from "zod"; const small = z.number().max(5);
        const work = async (x) => [small.safeParse(x).success, x * (await import("./tea.js")).tea];
        export { work };`,
      "apps/jobs/package.json": JSON.stringify({
        name: "jobs",
        type: "module",
        dependencies: { "@shop/prices": "workspace:*" },
      }),
      "apps/jobs/main.js": mainWith("@shop/prices", "../../layout-runner.cjs"),
    },
  },
];

/** Prints the results of functions at the place that the command line names. A warning, or a second archive, fails the program. */
export const runner = `
const assert = require("node:assert/strict");
const { spawn } = require("node:child_process");
const net = require("node:net");

exports.compare = async (functions) => {
  const [place, command, ...args] = process.argv.slice(2);
  const items = [-1, 2, 9];
  process.on("warning", (warning) => assert.notEqual(warning.name, "TuttiWarning", warning));
  if (place === "plain") return console.log(JSON.stringify(await Promise.all(functions.map((fn) => Promise.all(items.map((x) => fn(x)))))));
  const { packProject, startClusterExecutor } = await import("@tutti/runtime/cluster");
  if (place === "pack") return await packProject(command);
  let sentBytes = 0;
  const onListening = ({ host, port }) => {
    const relay = net.createServer((socket) => {
      const master = net.connect(port, host).on("data", (chunk) => (sentBytes += chunk.length));
      require("node:stream").pipeline(socket, master, socket, () => {});
    });
    relay.listen(0, host, () => {
      const worker = spawn(command, [...args, "--master", host + ":" + relay.address().port], { stdio: "ignore", env: { PATH: process.env.PATH, HOME: process.env.HOME } });
      process.on("exit", () => worker.kill());
    });
  };
  const { createExecutor } = await import("@tutti/runtime");
  const executor = place === "worker" ? await startClusterExecutor({ onListening }) : createExecutor({ threads: Number(place) });
  const results = [];
  for (const fn of functions) results.push(await executor.map(items, fn));
  const task = { specifier: "./task.mjs", url: require("node:url").pathToFileURL(__dirname + "/task.mjs").href };
  for (const [index, fn] of functions.entries()) {
    const stage = { id: 0, name: "map", partitionCount: 1, inputs: [], args: items, closures: [fn], module: task, exportName: "task" };
    assert.deepEqual((await executor.run({ name: "job", stages: [stage] })).partitions, [results[index]]);
  }
  if (place === "worker") assert.equal(Math.floor(sentBytes / 500_000), 1, "the archive is sent once");
  await executor.close();
  process.stdout.write(JSON.stringify(results) + "\\n", () => process.exit());
};`;
