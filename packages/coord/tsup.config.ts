import { buildSync, type Plugin } from "esbuild";
import { packageConfig } from "../../tsup.base.ts";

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

export default packageConfig({
  entry: {
    index: "src/index.ts",
    "recipes/index": "src/recipes/index.ts",
    "server/index": "src/server/index.ts",
    "testing/index": "src/testing/index.ts",
    cli: "src/cli/main.ts",
  },
  esbuildPlugins: [inlineHostCode],
});
