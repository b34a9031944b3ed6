import { strict as assert } from "node:assert";
import { cpSync, readFileSync } from "node:fs";
import path from "node:path";
import { runAsContainer } from "./container.ts";
import { coordRecipes } from "./coord-recipes.ts";
import { shownCommand, shownFile } from "./guide-page.ts";
import { checkNext, checkNextWithPnpm } from "./next.ts";
import { installation, type Project } from "../installed/project.ts";
import { tarballs } from "../installed/tarballs.ts";

/** Tries a setting of the guide's page "In your project". */
export type Recipe = (project: Project) => Promise<void> | void;

/** A function with a variable and an import, on threads. Settings that are wrong break one of them. */
const program = `import { createContext } from "@tutti/dataset";
import { triple } from "./triple.mjs";
const factor = 2;
const tutti = createContext({ threads: 2 });
console.log(await tutti.parallelize([1, 2]).map((x) => triple(x) * factor).sum());
await tutti.close();
`;

export function writeProgram(project: Project): void {
  project.write("main.mjs", program);
  project.write("triple.mjs", "export const triple = (x) => x * 3;\n");
}

/** Writes modules that Node.js cannot load by itself. */
function writeTypeScript(project: Project, folder: string): void {
  const compilerOptions = {
    module: "esnext",
    moduleResolution: "bundler",
    target: "es2023",
    isolatedModules: true,
    paths: { "@/*": ["./*"] },
  };
  project.write(`${folder}/tsconfig.json`, JSON.stringify({ compilerOptions }));
  project.write(`${folder}/size.ts`, "export enum Size { Large = 3 }\n");
  project.write(`${folder}/times.ts`, "export const times = (a: number, b: number) => a * b;\n");
  const imports = 'import { Size } from "@/size";\nimport { times } from "./times.js";\n';
  project.write(`${folder}/triple.ts`, `${imports}export const triple = (x: number) => times(x, Size.Large);\n`);
}

/** The program for bundlers. Its function also uses a package, which cannot be copied out of a bundle. */
const programWithZod = `import { z } from "zod";\n${program.replace("triple(x)", "triple(z.number().parse(x))")}`;
const bundled = ["node", "dist/main.mjs"];

export const recipes: Readonly<Record<string, Recipe>> = {
  esbuild(project) {
    project.write("esbuild/main.mjs", programWithZod.replace("./triple", "../triple"));
    const command = shownCommand("esbuild");
    const runWith = (external: string): string => {
      project.run(
        command.map((word) => (word === "--packages=external" ? external : word)),
        { cwd: "esbuild" },
      );
      return project.run(bundled, { cwd: "esbuild" });
    };
    assert.equal(runWith("--packages=external"), "18\n");
    assert.throws(() => runWith("--external:@tutti/*"), /package in a bundle.*--packages=external/);
    // The engine's addon cannot be bundled at all, so a program without frames shows the advice.
    project.write("esbuild/main.mjs", program.replace("./triple", "../triple"));
    assert.throws(() => runWith("--external:@duckdb/*"), /thread-worker\.js, so a bundler.*--packages=external/);
  },

  webpack(project) {
    project.write("webpack/webpack.config.mjs", shownFile("webpack.config.mjs"));
    project.write("webpack/main.mjs", programWithZod.replace("./triple", "../triple"));
    project.run(["npx", "webpack"], { cwd: "webpack" });
    assert.equal(project.run(bundled, { cwd: "webpack" }), "18\n");
  },

  next: checkNext,
  "next with pnpm": checkNextWithPnpm,

  vitest(project) {
    project.write("sum.test.mjs", `import { expect, test } from "vitest";\n${testOf("18")}`);
    project.write(
      "line.test.ts",
      `import { createExecutor } from "@tutti/runtime";
      import { expect, test } from "vitest";
      test("the error of a thread has the line of its source", async () => {
        await using executor = createExecutor({ threads: 1 });
        const { cause } = await executor.submit(() => { throw new Error(); }).catch((error) => error);
        expect(cause.stack).toContain("line.test.ts:5:");
      }, 60_000);`,
    );
    project.run(["npx", "vitest", "run", "sum.test.mjs", "line.test.ts"]);
  },

  jest(project) {
    project.write("jest.config.mjs", shownFile("jest.config.mjs"));
    project.write("jest/sum.test.js", testOf("18").replace("./triple.mjs", "../triple.mjs"));
    project.run([...shownCommand("jest.js"), "jest/sum.test.js"]);
  },

  "jest with CommonJS"(project) {
    project.write("jest-cjs/jest.config.mjs", shownFile("jest.config.mjs"));
    project.write(
      "jest-cjs/submit.test.cjs",
      `const { createExecutor } = require("@tutti/runtime");
      test("a function runs on a thread", async () => {
        const executor = createExecutor({ threads: 1 });
        expect(await executor.submit((x) => x + 1, 2)).toBe(3);
        await executor.close();
      }, 60_000);`,
    );
    project.run([...shownCommand("jest.js"), "--config=jest-cjs/jest.config.mjs"]);
  },

  kafkajs(project) {
    const shown = shownFile("orders.test.js");
    project.write("kafka-vitest/orders.test.js", shown);
    project.run(["npx", "vitest", "run", "kafka-vitest"]);
    project.write("jest.config.mjs", shownFile("jest.config.mjs"));
    project.write("kafka-jest/orders.test.js", shown.replace('"vitest"', '"@jest/globals"'));
    project.run([...shownCommand("jest.js"), "kafka-jest/orders.test.js"]);
  },

  "ts-jest"(project) {
    writeTypeScript(project, "ts-jest");
    project.write("ts-jest/jest.config.mjs", shownFile("jest.config.mjs, with ts-jest"));
    project.write("ts-jest/sum.test.ts", testOf("18").replace("./triple.mjs", "./triple"));
    project.run([...shownCommand("jest.js"), "--config=ts-jest/jest.config.mjs"]);
  },

  tsx(project) {
    writeTypeScript(project, "tsx");
    project.write("tsx/main.ts", program.replace("./triple.mjs", "./triple"));
    assert.equal(project.run(["npx", "tsx", "main.ts"], { cwd: "tsx" }), "18\n");
  },

  ...coordRecipes,

  eslint(project) {
    project.write("lint/eslint.config.mjs", shownFile("eslint.config.mjs"));
    const compilerOptions = { module: "nodenext", target: "es2023", strict: true, noEmit: true, types: ["node"] };
    project.write("lint/tsconfig.json", JSON.stringify({ compilerOptions }));
    const text = `import { createContext } from "@tutti/dataset";\nconst tutti = createContext();\nawait tutti.close();\n`;
    project.write("lint/good.ts", text);
    project.write("lint/bad.ts", text.replace("await ", ""));
    project.run(["npx", "eslint", "good.ts"], { cwd: "lint" });
    assert.throws(() => project.run(["npx", "eslint", "bad.ts"], { cwd: "lint" }), /no-floating-promises/);
  },

  async docker(project) {
    const [, command = "[]"] = /^CMD (.*)$/m.exec(shownFile("Dockerfile")) ?? [];
    assert.ok(shownCommand("docker").join(" ").includes("--read-only --tmpfs /tmp"));
    project.write("container/main.mjs", readFileSync(path.join(import.meta.dirname, "service.mjs"), "utf8"));
    const output = await runAsContainer(path.join(project.folder, "container"), JSON.parse(command) as string[]);
    assert.equal(output, "process 1\n1000 keys\nclosed\n");
  },

  serverless(project) {
    project.write("handler.mjs", shownFile("handler.mjs"));
    const calls = `const { handler } = await import("./handler.mjs");
for (const amounts of [[1, 2], [3]]) console.log(await handler({ amounts }));`;
    assert.equal(project.run(["node", "--input-type=module", "-e", calls]), "3\n3\n");
  },

  "copied example"(project) {
    const example = path.resolve(import.meta.dirname, "../../examples/lock");
    cpSync(example, path.join(project.folder, "copied"), {
      recursive: true,
      filter: (file) => !file.includes("node_modules"),
    });
    project.run([...installation, ...tarballs()], { cwd: "copied" });
    const printed = project.run(["npm", "start", "--silent"], { cwd: "copied" });
    assert.equal(printed, readFileSync(path.join(example, "expected.txt"), "utf8"));
  },

  bun(project) {
    project.write("everywhere.mjs", readFileSync(path.join(import.meta.dirname, "everywhere.mjs"), "utf8"));
    assert.equal(
      project.run(["npx", "bun", "everywhere.mjs"]),
      "coord 1\nrdd 12\nframe 3\ntopics a\nconsensus 200000\nconsensus 200000\n",
    );
    assert.throws(() => project.run(["npx", "bun", "main.mjs"]), /set threads: 0/);
  },

  deno(project) {
    project.write("everywhere.mjs", readFileSync(path.join(import.meta.dirname, "everywhere.mjs"), "utf8"));
    const run = ["npx", "deno", "run", "--allow-all"];
    assert.equal(
      project.run([...run, "everywhere.mjs"]),
      "coord 1\nrdd 12\nframe 3\ntopics a\nconsensus 200000\nconsensus 200000\n",
    );
    assert.throws(() => project.run([...run, "main.mjs"]), /variable "(?:triple|factor)".*withBindings/);
    const named = program
      .replace("import { triple", 'import { withBindings } from "@tutti/runtime";\nimport { triple')
      .replace(/\.map\((.*)\)\.sum/, ".map(withBindings($1, { factor, triple })).sum");
    project.write("named.mjs", named);
    assert.equal(project.run([...run, "named.mjs"]), "18\n");
  },
};

/** The program as a test, with `expect` and `test` of the test runner. */
function testOf(sum: string): string {
  const [imports = "", steps = ""] = program.split("const factor");
  const checked = `const factor${steps}`.replace(/console\.log\((.*)\);/, `expect($1).toBe(${sum});`);
  return `${imports}test("a function runs on threads", async () => {\n${checked}}, 60_000);\n`;
}
