// Runs one kind of work on two threads of one library, and prints its time and a hash of its last result: main.js LIBRARY WORK
import { createHash } from "node:crypto";
import * as tasks from "./tasks.ts";
import { works, type Pool, type Work } from "./work.ts";

type PeerClass = new (options: object) => {
  run(value: unknown, options: { readonly name: string }): Promise<unknown>;
  destroy(): Promise<void>;
};

async function openPool(library: string): Promise<Pool> {
  if (library === "tutti") {
    const executor = (await import("@tutti/runtime")).createExecutor({ threads: 2 });
    const functions = { ...tasks };
    const call: Pool["call"] = (name, value) => executor.submit(functions[name] as (value: unknown) => unknown, value);
    return { executor, call, close: () => executor.close() };
  }
  const { default: Peer } = (await import(library)) as { readonly default: PeerClass };
  const peer = new Peer({ filename: new URL("./tasks.ts", import.meta.url).href, minThreads: 2, maxThreads: 2 });
  return { call: (name, value) => peer.run(value, { name }), close: () => peer.destroy() };
}

/** Returns the result of the last call. */
async function repeat(pool: Pool, { callCount, atOnce, run }: Omit<Work, "targetRatioMax">): Promise<unknown> {
  let next = 0;
  let last: unknown;
  const loop = async (): Promise<void> => {
    while (next < callCount) {
      const index = next++;
      const result = await run(pool, index);
      if (index === callCount - 1) last = result;
    }
  };
  await Promise.all(Array.from({ length: atOnce }, loop));
  return last;
}

const [library = "", name = ""] = process.argv.slice(2);
const work = works[name]!;
const pool = await openPool(library);
if (work.callCount > 1)
  await repeat(pool, { callCount: 200, atOnce: 4, run: ({ call }, a) => call("add", { a, b: 1 }) });
const startedAtMs = work.callCount > 1 ? performance.now() : 0;
const last = await repeat(pool, work);
const ms = performance.now() - startedAtMs;
const answer = createHash("sha256")
  .update(last instanceof Uint8Array ? last : JSON.stringify(last))
  .digest("hex");
console.log(JSON.stringify({ ms, answer }));
await pool.close();
