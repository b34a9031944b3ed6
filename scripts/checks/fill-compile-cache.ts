// Loads the sources once, to fill `NODE_COMPILE_CACHE`. Node.js writes that cache when a process exits, so the servers and workers
// that tests kill would never fill it. With it, they start in less than half the time.
import { globSync } from "node:fs";

const root = new URL("../../", import.meta.url);
/** These run when they are loaded, or have no code. */
const exclude = ["**/main.ts", "**/{spark,thread}-worker.ts", "**/host-thread.ts", "**/*.d.ts"];
for (const file of globSync("packages/*/src/**/*.ts", { cwd: root, exclude })) await import(new URL(file, root).href);
