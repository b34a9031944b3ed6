import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Plugin } from "esbuild";

/** The forms in which tsc has written the imports and exports of DuckDB's API, and what they were before. */
const moduleForms: readonly (readonly [written: RegExp, original: string])[] = [
  [/^[^]*?^Object\.defineProperty\(exports, "__esModule".*/m, ""],
  [/^(?:exports\.\w+ = )+void 0;$/gm, ""],
  [/^const (\w+) = __importDefault\(require\("os"\)\);$/gm, 'import * as $1 from "node:os";'],
  [/^(?:const|var) node_bindings_1 = .*/gm, 'import bindings from "@duckdb/node-bindings";'],
  [/\bnode_bindings_1(?:\.default)?\./g, "bindings."],
  [/^const (\w+) = require\((".*")\);$/gm, "import * as $1 from $2;"],
  [/^__exportStar\(require\((".*")\), exports\);$/gm, "export * from $1;"],
  [/^Object\.defineProperty\(exports, "(\w+)", .* return ([\w.]+); \} \}\);$/gm, "export const $1 = $2;"],
  [/\(exports\.(\w+) = \1 = \{\}\)\);$/gm, "($1 = {})); export { $1 };"],
  [/^exports\.(\w+) = \1;$/gm, "export { $1 };"],
  [/^exports\.(\w+) = /gm, "export const $1 = "],
  [/\bexports\.(?=\w)/g, ""],
  // `createVector` registers itself when it is loaded, to avoid a cycle. Late code needs no such order, and runs only for a name.
  [/^require\("\.\/createVector"\);$/m, ""],
  [/^vectorRegistry_1\.vectorRegistry\.create = createVector;$/m, "export { createVector };"],
  [
    /^export const vectorRegistry = \{\};$/m,
    'import { createVector } from "./createVector"; export const vectorRegistry = { create: createVector };',
  ],
];

const resolving = Symbol("resolving");

/** Turns DuckDB's API from CommonJS into ES modules, so that the build drops its unused parts, and the others can run late. */
export const engineApi: Plugin = {
  name: "engine-api",
  setup(build) {
    const folder = /@duckdb[\\/]node-api[\\/]lib[\\/].*\.js$/;
    build.onResolve({ filter: /^@duckdb\/node-bindings$/ }, (given) => ({ path: given.path, external: true }));
    build.onResolve({ filter: /^\./ }, async ({ path: given, importer, resolveDir, kind, pluginData }) => {
      if (!folder.test(importer) || pluginData === resolving) return undefined;
      return { ...(await build.resolve(given, { resolveDir, kind, pluginData: resolving })), sideEffects: false };
    });
    build.onLoad({ filter: folder }, async (file) => {
      if (file.path.endsWith(path.join("lib", "index.js"))) return { contents: 'export * from "./duckdb";' };
      const written = await readFile(file.path, "utf8");
      const contents = moduleForms.reduce((text, [form, original]) => text.replace(form, original), written);
      if (/\brequire\(|\bexports[.,)]/.test(contents))
        throw new Error(`${file.path} has a form that engine-api.ts lacks`);
      return { contents };
    });
  },
};
