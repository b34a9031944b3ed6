import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import https from "node:https";
import { connect, type AddressInfo, type Socket } from "node:net";
import { createServer } from "node:tls";
import { hasOpenssl, makeCertificate } from "@tutti/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";
import { stubS3 } from "../s3/stub-s3.ts";
import { serveFolder } from "./serve-folder.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);

/** Puts TLS before a server, with an authority and a client certificate that only the global agent has. */
async function secure(address: string): Promise<string> {
  const { key, cert } = makeCertificate();
  const sockets: Socket[] = [];
  const server = createServer({ key, cert, ca: cert, requestCert: true }, (socket) => {
    const other = connect(Number(new URL(address).port), "127.0.0.1");
    for (const one of [socket, other]) sockets.push(one.on("error", () => undefined));
    socket.pipe(other).pipe(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const before = https.globalAgent;
  https.globalAgent = new https.Agent({ keepAlive: true, key, cert, ca: cert });
  onTestFinished(() => {
    https.globalAgent = before;
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const csvOf = (rowCount: number): string => `note\n${`${"x".repeat(999)}\n`.repeat(rowCount)}`;
const rowCounts = [2, 2500];

test.runIf(hasOpenssl).each(rowCounts)("the global agent's certificates hold for %i kB on the web", async (count) => {
  await writeFile(`${directory}/${count}.csv`, csvOf(count));
  const folder = await serveFolder(directory);
  onTestFinished(() => folder.close());
  expect(await tutti.read.csv(`${await secure(folder.address)}/${count}.csv`).count()).toBe(count);
});

test.runIf(hasOpenssl).each(rowCounts)("the global agent's certificates hold for %i kB in a bucket", async (count) => {
  for (const name of ["https_proxy", "HTTPS_PROXY", "AWS_CA_BUNDLE"]) vi.stubEnv(name, undefined);
  vi.stubEnv("AWS_ENDPOINT_URL_S3", await secure(store.address));
  store.put(`lake/${count}.csv`, csvOf(count));
  expect(await tutti.read.csv(`s3://lake/${count}.csv`).count()).toBe(count);
});
