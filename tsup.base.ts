import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import type { Plugin } from "esbuild";
import { defineConfig, type Options } from "tsup";

export interface JoinOptions {
  /** Files whose code joins that of `src/index.ts`. */
  readonly roots?: readonly string[];
  /** Entries that must not import that code. */
  readonly separate?: RegExp;
}

export interface PackageBuild {
  readonly entry: string[] | Record<string, string>;
  readonly esbuildPlugins?: Plugin[];
  /** Plugins of tsup, which see the finished chunks. */
  readonly plugins?: Options["plugins"];
  /** Packages of others that become part of the output. Default: none, they are dependencies. */
  readonly bundled?: readonly RegExp[];
  /** Published packages of ours of which a part is bundled, and the file with that part. */
  readonly bundledSources?: Readonly<Record<string, string>>;
}

/** Private packages, bundled into the published packages that use them. */
const own = ["@tutti/stdx", "@tutti/link", "@tutti/compression", "@tutti/spark-wire"];

/** The fields of a `package.json` that the message for an old Node.js names. */
export interface EngineManifest {
  readonly name: string;
  readonly engines: { readonly node: string };
}

/** Exports of builtins that some Node.js 20 lacks. */
const recentExport = /^(?:\w*[zZ]std\w*|crc32|registerHooks|findPackageJSON|stripTypeScriptTypes|globSync|glob)\b/;

/**
 * Replaces the SyntaxError of an old Node.js by an error that names the required version. Node.js links the imports of all
 * modules before it runs any code, so a check in the entry would come too late. The plugin therefore turns imports of recent
 * exports into property reads, followed by the check. An entry without such imports still loads.
 */
export function requireNodeVersion({ name, engines }: EngineManifest): Plugin {
  const message = JSON.stringify(`${name} requires Node.js ${engines.node.replace(">=", "")} or newer, got `);
  const rewrite = (statement: string, list: string, builtin: string, offset: number): string => {
    const names = list
      .split(",")
      .map((one) => one.trim())
      .filter((one) => one !== "");
    const recent = names.filter((one) => recentExport.test(one));
    if (recent.length === 0) return statement;
    const namespace = `builtin${offset}`;
    const isMissing = recent.map((one) => `!("${one.split(" ")[0]}" in ${namespace})`).join(" || ");
    return [
      `import { ${names.filter((one) => !recent.includes(one)).join(", ")} } from "${builtin}";`,
      `import * as ${namespace} from "${builtin}";`,
      `if (${isMissing}) throw new Error(${message} + process.versions.node);`,
      `const { ${recent.map((one) => one.replace(" as ", ": ")).join(", ")} } = ${namespace};`,
      // Source maps need the same number of lines.
      statement.replaceAll(/[^\n]/g, ""),
    ].join(" ");
  };
  return {
    name: "require-node-version",
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, async (file) => {
        const source = await readFile(file.path, "utf8");
        const contents = source.replaceAll(/^import \{([^}]*)\} from "(node:[^"]+)";/gm, rewrite);
        return contents === source ? undefined : { contents, loader: "ts" };
      });
    },
  };
}

/**
 * Keeps the code of the main entry in one chunk, because Node.js takes about a millisecond to find and link each. esbuild makes a chunk for
 * each set of entries and dynamic imports that share code, so this lets them all import the main entry.
 */
export function joinChunks({ roots = [], separate }: JoinOptions = {}): Plugin {
  const joined = ["src/index.ts", ...roots].map((root) => `import "./${root}";`).join(" ");
  const namespace = "with-roots";
  return {
    name: "join-chunks",
    setup(build) {
      build.onResolve({ filter: /\.ts$|^@tutti\// }, async (given) => {
        if (given.namespace === namespace) return { path: path.resolve(given.path), sideEffects: true };
        const isEntry = given.kind === "entry-point" || given.kind === "dynamic-import";
        if (!isEntry || separate?.test(given.path) === true) return undefined;
        const found = await build.resolve(given.path, { resolveDir: given.resolveDir, kind: "import-statement" });
        return found.external ? undefined : { path: path.relative(".", found.path), namespace };
      });
      build.onLoad({ filter: /./, namespace }, async (entry) => {
        // esbuild keeps only the hashbang of an entry, and this module takes the entry's place.
        const hashbang = /^#!.*\n/.exec(await readFile(entry.path, "utf8"))?.[0] ?? "";
        const exported = JSON.stringify(`./${entry.path}`);
        return { contents: `${hashbang}${joined} export * from ${exported};`, resolveDir: "." };
      });
    },
  };
}

/** The build of the JavaScript of a published package. scripts/release/build.mjs adds the declarations. */
export function packageConfig({
  entry,
  esbuildPlugins = [],
  plugins = [],
  bundled = [],
  bundledSources = {},
}: PackageBuild): ReturnType<typeof defineConfig> {
  const manifest = JSON.parse(readFileSync("package.json", "utf8")) as EngineManifest;
  const sources = Object.entries(bundledSources);
  return defineConfig({
    entry,
    esbuildOptions: (options) => {
      options.alias = Object.fromEntries(sources.map(([name, file]) => [name, path.resolve(file)]));
    },
    esbuildPlugins: [...esbuildPlugins, requireNodeVersion(manifest)],
    plugins,
    format: ["esm"],
    target: "node22",
    sourcemap: true,
    clean: true,
    splitting: true,
    treeshake: false,
    // Some builtins exist only under their node: name.
    removeNodeProtocol: false,
    noExternal: [...own, ...bundled],
  });
}
