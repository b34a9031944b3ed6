import { copyFileSync, mkdirSync } from "node:fs";
import path from "node:path";
import type { Plugin } from "esbuild";
import { lateFiles } from "../../scripts/build/late-files.ts";
import { pinEntry } from "../../scripts/build/pin-entry.ts";
import { joinChunks, packageConfig } from "../../tsup.base.ts";
import { loadPage } from "./src/monitor/web/page.ts";

const imported = { index: "src/index.ts", internal: "src/internal.ts", "cluster/index": "src/cluster/index.ts" };
const started = { "thread-worker": "src/threads/inside/thread-worker.ts", tutti: "src/cluster/cli/main.ts" };

/** Puts the text of the monitor's page in place of the module that bundles its files. */
const inlinePage: Plugin = {
  name: "inline-page",
  setup(build) {
    build.onLoad({ filter: /[\\/]monitor[\\/]web[\\/]page\.ts$/ }, async () => {
      const page = await loadPage(path.resolve("src/monitor/web/page"));
      return { contents: `export const loadPage = async () => ${JSON.stringify(page)};`, loader: "ts" };
    });
  },
};

/** Keeps the CommonJS file that loads acorn as it is, beside the chunks. */
const lazyAcorn: Plugin = {
  name: "lazy-acorn",
  setup(build) {
    build.onResolve({ filter: /load-acorn\.cjs$/ }, () => ({ path: "./load-acorn.cjs", external: true }));
    build.onEnd(() => {
      mkdirSync("dist", { recursive: true });
      copyFileSync("src/shipping/closure/syntax/load-acorn.cjs", "dist/load-acorn.cjs");
    });
  },
};

/** No thread loads the plain name. `checkModuleFile` looks for it, to tell another build from a bundle. */
const pinThreadWorker: Plugin = pinEntry("thread-worker", () => "export {};");

export default packageConfig({
  entry: { ...imported, ...started },
  esbuildPlugins: [inlinePage, lazyAcorn, joinChunks({ roots: ["src/internal.ts"] }), pinThreadWorker, lateFiles({})],
  // As a dependency, every thread would load it. Its licence is in NOTICE.
  bundled: [/^eventemitter3$/],
});
