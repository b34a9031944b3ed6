// Runs one scenario in this process, once for each delay: `program.ts NAME FILE DELAY_MS...`.
import { scenarios } from "./scenarios.ts";

const [name = "", file = "", ...delays] = process.argv.slice(2);
for (const delayMs of delays) await scenarios[name]?.run(file, Number(delayMs));
