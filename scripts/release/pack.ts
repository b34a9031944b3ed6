// Packs the published packages: npm run pack [-- --destination FOLDER]
import path from "node:path";
import { parseArgs } from "node:util";
import { packPackages } from "./pack-packages.ts";
import { repositoryUrl } from "./stage-package.mjs";

const { values } = parseArgs({ options: { destination: { type: "string", default: "packs" } } });
for (const tarball of packPackages(path.resolve(values.destination), repositoryUrl())) {
  console.log(path.relative(process.cwd(), tarball));
}
