// @ts-check
// The script `prepack` of each package. Builds it, and fills its `publishConfig.directory`, which `changeset publish` publishes.
import path from "node:path";
import { publishedPackages, root } from "./published-packages.mjs";
import { run } from "./run.mjs";
import { repositoryUrl, stagePackage } from "./stage-package.mjs";

const name = process.argv[2];
const published = publishedPackages().find((one) => one.name === name);
if (published === undefined) throw new Error(`the argument must name a published package, got ${name}`);

run([process.execPath, path.join(root, "scripts/release/build.mjs"), published.name], { stdio: "inherit" });
stagePackage(published, path.join(root, published.folder, published.manifest.publishConfig.directory), repositoryUrl());
