// Runs after the build of a package. Makes the declarations compile without optional peers: their types become `any`,
// and imports that name no type go.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";

const { peerDependenciesMeta = {} } = JSON.parse(readFileSync("package.json", "utf8"));
const optionalPeers = Object.keys(peerDependenciesMeta).filter((name) => peerDependenciesMeta[name].optional);

for (const name of readdirSync("dist", { recursive: true }).filter((each) => each.endsWith(".d.ts"))) {
  const file = `dist/${name}`;
  const declarations = readFileSync(file, "utf8");
  const finished = declarations
    .replaceAll(/^import '([^']+)';\n/gm, (line, imported) => (optionalPeers.includes(imported) ? "" : line))
    .replaceAll(/^import .* from '([^']+)';$/gm, (line, imported) =>
      optionalPeers.includes(imported) ? `// @ts-ignore: ${imported} is an optional peer\n${line}` : line,
    );
  if (finished !== declarations) writeFileSync(file, finished);
}
