// Tries the settings of the guide's page "In your project": installs the packages as a release would, with the tools, in a
// temporary project. `npm run test:interop -- recipes esbuild jest` runs only these; `--project FOLDER` uses an installed
// project again.
import { parseArgs } from "node:util";
import { chooseNames, createTally } from "@tutti/testkit";
import { createProject, projectIn } from "../installed/project.ts";
import { tarballs } from "../installed/tarballs.ts";
import { nextPackages } from "./next.ts";
import { recipes, writeProgram } from "./recipes.ts";

const sharedTools = [
  ...nextPackages,
  "@types/jest@30.0.0",
  "@types/node@24.19.2",
  "esbuild@0.28.2",
  "jest@30.5.2",
  "kafkajs@2.2.4",
  "ts-jest@29.4.15",
  "tsx@4.23.16",
  "typescript@6.0.2",
  "vitest@5.1.2",
];

/** Large tools that only one recipe needs. */
const toolsByRecipe: Readonly<Record<string, readonly string[]>> = {
  bun: ["bun@1.5.0"],
  deno: ["deno@2.9.6"],
  eslint: ["eslint@10.17.0", "typescript-eslint@8.76.0"],
  nestjs: [
    "@nestjs/common@11.2.14",
    "@nestjs/core@11.2.14",
    "@nestjs/microservices@11.2.12",
    "@nestjs/testing@11.2.14",
  ],
  pm2: ["pm2@7.0.4"],
  webpack: ["webpack@5.114.1", "webpack-cli@7.3.3"],
};

const { values, positionals } = parseArgs({ options: { project: { type: "string" } }, allowPositionals: true });
const chosen = chooseNames(Object.keys(recipes), positionals.length > 0 ? positionals.join(",") : undefined);
const tools = [...sharedTools, ...chosen.flatMap((name) => toolsByRecipe[name] ?? [])];
const project = values.project === undefined ? createProject([...tarballs(), ...tools]) : projectIn(values.project);
const tally = createTally();
writeProgram(project);
for (const [name, recipe] of Object.entries(recipes)) {
  if (!chosen.includes(name)) continue;
  const startedMs = performance.now();
  await tally.check(name, () => recipe(project));
  console.log(`${name}: ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
}
process.exitCode = tally.finish();
