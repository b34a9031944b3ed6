// @ts-check
// Joins the declarations that tsc has emitted for a package. docs/internals/design/0007-declarations.md explains the layout.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { rollup } from "rollup";
import { dts } from "rollup-plugin-dts";
import { root } from "./published-packages.mjs";

/** @import { Entry, Manifest, PublishedPackage } from "./published-packages.mjs" */

const sharedFile = "dist/internal/declarations.d.ts";

/**
 * Writes all declarations of a package into one file, and a list of exports for each entry.
 * @param {PublishedPackage} published
 * @param {string} emitted The output directory of tsc.
 * @returns {Promise<void>}
 */
export async function bundleDeclarations({ name, folder, manifest, entries }, emitted) {
  const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  /** @type {(entry: Entry) => string} */
  const fileOf = ({ source }) => declarationsOf(path.join(emitted, name, source));
  const input = Object.fromEntries(entries.map((entry) => [path.posix.normalize(entry.types), fileOf(entry)]));
  for (const entry of entries) hideInternalExports(fileOf(entry), entry);
  /** @type {(specifier: string, importer: string | undefined) => string | false} */
  const resolveId = (specifier, importer) => {
    if (importer === undefined) return specifier;
    // Generated JavaScript has its own declarations, which tsc does not copy. No public type uses them.
    if (specifier.startsWith("@tutti/spark-wire/")) return false;
    if (specifier.startsWith(".")) return declarationsOf(path.join(importer, "..", specifier));
    const [scope, other = "", entry = ""] = specifier.split("/");
    const isBundled = scope === "@tutti" && !installed.includes(`@tutti/${other}`);
    return isBundled && path.join(emitted, other, "src", entry, "index.d.ts");
  };
  const bundle = await rollup({
    input,
    plugins: [{ name: "emitted-declarations", resolveId }, dts()],
    onwarn({ code, message }) {
      if (code !== "UNUSED_EXTERNAL_IMPORT" && code !== "EMPTY_BUNDLE") throw new Error(message);
    },
  });
  const { output } = await bundle.generate({
    entryFileNames: "[name]",
    chunkFileNames: sharedFile,
    manualChunks: (file) => (Object.values(input).includes(file) ? undefined : "shared"),
    minifyInternalExports: false,
    hoistTransitiveImports: false,
  });
  /** @type {(file: string, text: string) => void} */
  const write = (file, text) => {
    mkdirSync(path.join(root, folder, file, ".."), { recursive: true });
    writeFileSync(path.join(root, folder, file), text);
  };
  for (const chunk of output) {
    if (chunk.type !== "chunk") continue;
    const code = withOptionalPeers(chunk.code, manifest);
    write(chunk.fileName, chunk.isEntry ? code : withAllExported(code, chunk.exports, manifest));
  }
  write("dist/internal/types.d.ts", 'export type * from "./declarations.js";\n');
  write("dist/internal/types.js", "export {};\n");
}

/**
 * Removes the exports that only Tutti uses from the declarations of an entry, because editors offer the exports of all entries.
 * @type {(file: string, entry: Entry) => void}
 */
function hideInternalExports(file, { isInternal }) {
  const shown = isInternal ? "" : readFileSync(file, "utf8").replaceAll(/^\/\*\* @internal \*\/\nexport .*\n/gm, "");
  writeFileSync(file, `${shown}export {};\n`);
}

/** @type {(source: string) => string} */
function declarationsOf(source) {
  return source.replace(/\.ts$/, ".d.ts");
}

/**
 * Makes the declarations compile without the peers, which are all optional: their types become `any`. Imports without names are
 * left over from unused declarations, and may name packages that users do not have.
 * @type {(code: string, manifest: Manifest) => string}
 */
function withOptionalPeers(code, { peerDependencies = {} }) {
  return code
    .replaceAll(/^import '.*';\n/gm, "")
    .replaceAll(/^import .* from '(.*)';$/gm, (line, imported) =>
      imported in peerDependencies ? `// @ts-ignore: ${imported} is an optional peer\n${line}` : line,
    );
}

/**
 * Exports the types that no entry exports, so that the compiler of a user's library can name them.
 * @type {(code: string, exported: readonly string[], manifest: Manifest) => string}
 */
function withAllExported(code, exported, { dependencies = {} }) {
  const declared =
    code.match(/(?<=^(?:declare )?(?:abstract )?(?:interface|type|class|const|function) )[\w$]+/gm) ?? [];
  const imported = code.match(/(?<=^import \{.*)[\w$]+(?=,| \})/gm) ?? [];
  // Rollup numbers equal names in the order of the imports, so an unrelated change could give a name another meaning.
  const [repeated] = declared.find((name) => name.includes("$"))?.split("$") ?? [];
  if (repeated !== undefined) throw new Error(`public signatures use two types named ${repeated}; rename one`);
  const others = new Set([...declared, ...imported].filter((name) => !exported.includes(name)));
  return [
    // The compiler looks for names only in files that it has loaded.
    'import "./types.js";',
    code,
    `export type { ${[...others].join(", ")} };`,
    // With pnpm, a library cannot import the dependencies of this package.
    ...Object.keys(dependencies)
      .filter((name) => name.startsWith("@tutti/"))
      .map((name) => `export type * from "${name}/internal/types";`),
  ].join("\n");
}
