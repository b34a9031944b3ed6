// Packs the published packages: npm run pack [-- --destination FOLDER]
import path from "node:path";
import { parseArgs } from "node:util";
import { packPackages, repositoryUrl } from "./pack-packages.ts";

const { values } = parseArgs({ options: { destination: { type: "string", default: "packs" } } });
for (const tarball of packPackages(path.resolve(values.destination), repositoryUrl())) {
  console.log(path.relative(process.cwd(), tarball));
}
