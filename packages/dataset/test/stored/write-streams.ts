// Writes a sample of stream checkpoints and their outputs with the release of this checkout: `write-streams.ts SAMPLE.json`.
// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { createContext } from "@tutti/dataset";
import { eventsOf, queries, writeEvents } from "./stream-queries.ts";

const sample = path.resolve(process.argv[2] ?? "");
const directory = mkdtempSync(path.join(tmpdir(), "tutti-sample-"));
process.chdir(directory);
await writeEvents("events", 0);
const tutti = createContext();
for (const [name, [mode, build]] of Object.entries(queries)) {
  const target = mode === "append" ? { directory: `outputs/${name}` } : () => undefined;
  const query = await build(eventsOf(tutti)).writeTo(target, {
    mode,
    checkpoint: `checkpoints/${name}`,
    trigger: "available-now",
  });
  await query.finished;
}
await tutti.close();
const names = readdirSync(".", { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && path.basename(entry.parentPath) !== "owners")
  .map((entry) => path.join(entry.parentPath, entry.name))
  .sort();
const content = Object.fromEntries(names.map((name) => [name, gzipSync(readFileSync(name)).toString("base64")]));
writeFileSync(sample, `${JSON.stringify(content, undefined, 2)}\n`);
rmSync(directory, { recursive: true });
