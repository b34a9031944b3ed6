// Sorts more rows than fit into the engine's memory, prints the files in the temporary directory, and exits.
import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { countDistinct, createContext } from "../../../src/index.ts";

const tutti = createContext({ engineMemoryBytesMax: 48 * 1024 * 1024 });
const keys = tutti.rangeFrame(0, 2_000_000).select((c) => c.id.times(7919).mod(2_000_000).as("key"));
await keys
  .orderBy("key")
  .agg((c) => ({ n: countDistinct(c.key) }))
  .first();
console.log(readdirSync(tmpdir()).join("\n"));
process.exit(0);
