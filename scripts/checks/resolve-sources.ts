// Resolves the relative imports among our sources directly. Vitest would report each of them to its main process, which only its watch mode needs.
import { registerHooks } from "node:module";

const packages = new URL("../../packages/", import.meta.url).href;
/** Vitest runs this file again for each test file. */
const registered = Symbol.for("tutti.resolve-sources");

function isSource(url: string): boolean {
  return url.startsWith(packages) && /^\w+\/src\//.test(url.slice(packages.length));
}

if (process.env["VITEST_MODE"] === "RUN" && !(registered in process)) {
  Reflect.set(process, registered, true);
  registerHooks({
    resolve(specifier, context, nextResolve) {
      const { parentURL = "" } = context;
      if (!isSource(parentURL) || !/^\..*\.ts$/.test(specifier)) return nextResolve(specifier, context);
      return { url: new URL(specifier, parentURL).href, format: "module-typescript", shortCircuit: true };
    },
  });
}
