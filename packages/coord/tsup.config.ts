import { buildSync, type Plugin } from "esbuild";
import { joinChunks, type PackageBuild, packageConfig } from "../../tsup.base.ts";

/** Replaces the address of the host's thread by its code. `src/directory/host-code.ts` gives the reason. */
const inlineHostCode: Plugin = {
  name: "inline-host-code",
  setup(build) {
    build.onLoad({ filter: /host-code\.ts$/ }, () => {
      const { outputFiles } = buildSync({
        entryPoints: ["src/directory/host-thread.ts"],
        bundle: true,
        platform: "node",
        target: "node22",
        minifyWhitespace: true,
        write: false,
      });
      return { contents: `export const hostCode = ${JSON.stringify(outputFiles[0]?.text)};` };
    });
  },
};

/** An import of these builtins evaluates all their lazy exports, which loads further modules. Reading single exports does not. */
const requireBuiltins: NonNullable<PackageBuild["plugins"]>[number] = {
  name: "require-builtins",
  renderChunk(code) {
    const imports = /^import (\{[^}]*\}) from ("node:(?:fs|fs\/promises|net|path|timers)");/gm;
    // The number of lines stays the same, for the source maps.
    const rewrite = (_: string, names: string, builtin: string): string =>
      `const ${names.replaceAll(" as ", ": ")} = process.getBuiltinModule(${builtin});`;
    return { code: code.replaceAll(imports, rewrite) };
  },
};

/** esbuild leaves other characters in comments. A single one makes V8 store and scan the whole file with two bytes for each. */
const onlyAscii: NonNullable<PackageBuild["plugins"]>[number] = {
  name: "only-ascii",
  renderChunk(code) {
    const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
    return { code: code.replaceAll(/[\u0080-\uFFFF]/g, escape) };
  },
};

export default packageConfig({
  entry: {
    index: "src/index.ts",
    "recipes/index": "src/recipes/index.ts",
    "server/index": "src/server/index.ts",
    "testing/index": "src/testing/index.ts",
    cli: "src/cli/main.ts",
  },
  esbuildPlugins: [inlineHostCode, joinChunks()],
  // As a dependency, this CommonJS module would make Node.js start its lexer. Its licence is in NOTICE.
  bundled: [/^eventemitter3$/],
  plugins: [requireBuiltins, onlyAscii],
});
