import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";

const sourceOf = (path: string): string => JSON.stringify(new URL(`../../src/${path}`, import.meta.url));

/** Runs a program that may open 128 files, and returns its output. `exhaust` returns a function that frees them. */
async function runLimited(program: string): Promise<string> {
  const exhaust = `import { closeSync, openSync } from "node:fs";
function exhaust() {
  const taken = [];
  try { for (;;) taken.push(openSync("/dev/null")); } catch {}
  return () => taken.splice(0).forEach((one) => closeSync(one));
}
const shortage = Promise.withResolvers();
const quiet = () => undefined;
const logger = { debug: quiet, info: quiet, error: quiet, warn: (line) => /no file descriptor/.test(line) && shortage.resolve() };
`;
  const node = [process.execPath, "--conditions=@tutti/source", "--input-type=module", "-e", exhaust + program];
  const args = ["-c", 'ulimit -n 128 && exec "$@"', "sh", ...node, scratchFolder()];
  return (await promisify(execFile)("sh", args, { timeout: 60_000 })).stdout.trim();
}

const start = `import { connect } from ${sourceOf("index.ts")};
import { startServer } from ${sourceOf("server/index.ts")};
const server = await startServer({ dataDir: process.argv[1], snapshotTxns: 5, connectionsPerAddressMax: 0, logger });
const session = await connect(server);
await session.create("/a");
`;

test("a server takes writes again after a moment without file descriptors", async () => {
  const output = await runLimited(`${start}
let hasEnded = false;
void shortage.promise.then(exhaust()).then(() => (hasEnded = true));
while (!hasEnded) await session.set("/a", "x");
for (let count = 0; count < 20; count += 1) await session.set("/a", "y");
console.log(server.checkHealth().isHealthy);
await session.close();
await server.close();`);
  expect(output).toBe("true");
});

test.runIf(process.platform === "linux")("a server accepts only connections that leave it descriptors", async () => {
  const output = await runLimited(`${start}
import { spawn } from "node:child_process";
const refused = new Promise((resolve) => server.events.on("connectionRefused", ({ reason }) => resolve(reason)));
const dial = \`for (let n = 0; n < 100; n += 1) require("net").connect(\${server.address.port}, "127.0.0.1").on("error", () => 0)\`;
const clients = spawn(process.execPath, ["-e", dial], { stdio: "ignore" });
console.log(await refused);
for (let count = 0; count < 20; count += 1) await session.set("/a", "y");
clients.kill();
await session.close();
await server.close();`);
  expect(output).toBe("too-many");
});
