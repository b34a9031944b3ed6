// A service whose handler throws, hangs or kills its process for some items. It notes each item that it has finished.
import { appendFileSync } from "node:fs";
import { aborted } from "node:util";
import { connect, text } from "../../../src/index.ts";
import { createQueue } from "../../../src/recipes/index.ts";

const [folder = ""] = process.argv.slice(2);
const session = await connect({ directory: `${folder}/tree` });
const options = {
  concurrency: 4,
  recordTimeoutMs: 500,
  retry: { firstDelayMs: 1 },
  deadLetterQueue: createQueue(session, "/dead"),
  onFailure: () => undefined,
};
createQueue(session, "/jobs", { codec: text }).consume(options, async ({ data, signal }) => {
  await new Promise(setImmediate);
  if (data.startsWith("throws")) throw new Error(data);
  if (data.startsWith("hangs")) await aborted(signal, session).then(() => signal.throwIfAborted());
  if (data.startsWith("kills")) process.kill(process.pid, "SIGKILL");
  appendFileSync(`${folder}/done`, `${data}\n`);
});
