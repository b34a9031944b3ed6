import { readFileSync } from "node:fs";
import { env } from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { defineConfig } from "vitest/config";

const conditions = ["@tutti/source"];
const texts = JSON.parse(readFileSync(env["MUTANT_TEXTS"] ?? "", "utf8")) as Readonly<Record<string, string>>;

/** Runs the tests with mutants in the core. An environment variable of Stryker selects the active one. */
export default defineConfig({
  root: fileURLToPath(new URL("../../", import.meta.url)),
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  plugins: [{ name: "mutants", enforce: "pre", load: (id) => texts[pathToFileURL(id).href] }],
  test: {
    pool: "threads",
    // No module has state, so all test files can share one copy.
    isolate: false,
    maxWorkers: 1,
    // The texts of the modules change between runs, but the keys of the cache do not.
    fsModuleCache: false,
    setupFiles: [fileURLToPath(new URL("activate.ts", import.meta.url))],
    bail: 1,
    include: ["test/**/*.test.ts"],
    // This test bundles the core without mutants, and compares the result.
    exclude: ["test/core/browser-bundle.long.test.ts"],
  },
});
