import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { fetchFromMaven, freePorts, keepOutput, quickJavaOptions } from "@tutti/testkit";

/** An object store that honours conditional writes. It does not check signatures. */
export interface S3 {
  readonly address: string;
  /** The address for large reads. Of conditional writes that it gets at once, several succeed. */
  readonly fastAddress: string;
  readonly stop: () => Promise<void>;
}

const version = "4.11.0";
const startMsMax = 120_000;

/** Starts S3Mock with an empty bucket. Throws with the end of its output if it does not start. */
export async function startS3(bucket: string, javaOptions: readonly string[] = quickJavaOptions): Promise<S3> {
  const fetched = fetchFromMaven(`s3mock-${version}`, [
    { group: "com.adobe.testing", name: "s3mock", version },
    // Maven would choose an older one.
    { group: "org.slf4j", name: "slf4j-api", version: "2.0.17" },
  ]);
  const directory = await mkdtemp(path.join(tmpdir(), "tutti-s3-"));
  const [port = 0, securePort = 0] = await freePorts(2);
  const options = [
    `--com.adobe.testing.s3mock.httpPort=${port}`,
    `--server.port=${securePort}`,
    `--com.adobe.testing.s3mock.store.initialBuckets=${bucket}`,
    `--com.adobe.testing.s3mock.store.root=${directory}`,
  ];
  const program = "com.adobe.testing.s3mock.S3MockApplication";
  const child = spawn("java", ["-Xmx384m", ...javaOptions, "-cp", fetched.classPath, program, ...options], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  const output = keepOutput(child);
  const exited = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
    await rm(directory, { recursive: true, force: true });
  };
  const address = `http://127.0.0.1:${port}`;
  for (const end = Date.now() + startMsMax; !(await isReady(`${address}/${bucket}`)); await delay(100)) {
    if (child.exitCode === null && Date.now() < end) continue;
    await stop();
    throw new Error(`S3Mock did not start\n${output()}`);
  }
  const front = await oneConditionalWriteAtATime(address);
  return {
    address: front.address,
    fastAddress: address,
    async stop() {
      front.close();
      await stop();
    },
  };
}

/**
 * Passes requests on to S3Mock. Of conditional writes at the same moment S3Mock accepts several, because it checks and writes in two
 * steps. AWS accepts one, so this passes them on one after the other.
 */
async function oneConditionalWriteAtATime(target: string): Promise<{ readonly address: string; close(): void }> {
  let last: Promise<unknown> = Promise.resolve();
  const pass = async (from: IncomingMessage, to: ServerResponse): Promise<void> => {
    const sent = request(new URL(from.url ?? "", target), { method: from.method, headers: from.headers });
    from.pipe(sent);
    const [answer] = (await once(sent, "response")) as [IncomingMessage];
    to.writeHead(answer.statusCode ?? 500, answer.headers);
    await pipeline(answer, to);
  };
  const server = createServer((from, to) => {
    const isConditional = (from.headers["if-none-match"] ?? from.headers["if-match"]) !== undefined;
    const done = isConditional ? last.then(() => pass(from, to)) : pass(from, to);
    const settled = done.catch(() => to.destroy());
    if (isConditional) last = settled;
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}

async function isReady(url: string): Promise<boolean> {
  return await fetch(url).then(
    ({ ok }) => ok,
    () => false,
  );
}
