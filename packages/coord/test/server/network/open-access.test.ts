import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { makeCertificate, scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { readConfig } from "../../../src/cli/read-config.ts";
import { serve } from "../../../src/cli/serve.ts";
import { type ServerOptions, startServer } from "../../../src/server/index.ts";
import { resolveServerOptions } from "../../../src/server/shared/server-options.ts";

const { cert, key } = makeCertificate();
const tls = { cert, key, ca: cert };
const host = "0.0.0.0";
const trustLine = "tutti.networkTrusted=true";

test.each<[string, ServerOptions]>([
  ["the port for clients", { host }],
  ["the port for clients", { host, requiredSchemes: ["digest"] }],
  ["the port for clients", { host, requiredSchemes: ["sasl", "ip"] }],
  ["the port for clients", { host, saslUsers: { ada: "not required" } }],
  ["the port for clients", { host, tls, port: 0 }],
  ["the TLS port", { tls: { ...tls, host, clientAuth: "want" } }],
  ["the TLS port", { host, tls: { cert, key, clientAuth: "want" }, requiredSchemes: ["x509"] }],
  ["the AdminServer", { requiredSchemes: ["sasl"], admin: { host, tls } }],
])("%s needs a login or a trusted network beyond loopback: %#", (port, options) => {
  expect(() => resolveServerOptions(options)).toThrow(`${port} on 0.0.0.0 would admit everyone`);
  expect(resolveServerOptions({ ...options, isNetworkTrusted: true }).isNetworkTrusted).toBe(true);
});

test.each<ServerOptions>([
  { host, requiredSchemes: ["sasl"] },
  { host, tls },
  { host, tls: { ...tls, clientAuth: "want" }, port: 0, requiredSchemes: ["sasl", "x509"] },
  { admin: { host, tls: { ...tls, needClientAuth: true } } },
  { metrics: { host } },
])("ports with a login, and metrics, may have any address: %#", (options) => {
  expect(() => resolveServerOptions(options)).not.toThrow();
});

test("client certificates need an authority", () => {
  for (const options of [{ tls: { cert, key } }, { admin: { tls: { cert, key, needClientAuth: true } } }])
    expect(() => resolveServerOptions(options)).toThrow("requires ca");
});

test("with tls, a plain port opens only if it is given", async () => {
  await using secure = await startServer({ tls });
  await using both = await startServer({ tls, port: 0 });
  expect(secure.address).toEqual(secure.secureAddress);
  expect(both.address).not.toEqual(both.secureAddress);
});

test("on loopback, the AdminServer rejects a foreign Host, and the metrics do not", async () => {
  await using server = await startServer({ admin: {}, metrics: {} });
  const statusOf = async (address: object | undefined, name: string): Promise<number | undefined> => {
    const request = get({ ...address, path: "/health", headers: { host: name } });
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return response.destroy().statusCode;
  };
  expect(await statusOf(server.adminAddress, "news.example")).toBe(403);
  expect(await statusOf(server.adminAddress, "localhost:9999")).toBe(200);
  expect(await statusOf(server.metricsAddress, "tutti-coord-0:9100")).toBe(200);
});

function writeConfig(lines: readonly string[]): string {
  const folder = scratchFolder();
  writeFileSync(join(folder, "myid"), "1");
  writeFileSync(join(folder, "zoo.cfg"), [`dataDir=${folder}`, "clientPort=0", ...lines].join("\n"));
  return join(folder, "zoo.cfg");
}

test.each([
  [[], "127.0.0.1", "127.0.0.1"],
  [["server.1=localhost:1:2", "server.2=127.0.0.1:3:4"], "127.0.0.1", "127.0.0.1"],
  [[trustLine], "::", "::"],
  [["sessionRequireClientSASLAuth=true"], "::", "127.0.0.1"],
  [[trustLine, "clientPortAddress=127.0.0.2"], "127.0.0.2", "127.0.0.2"],
  [[trustLine, "server.1=localhost:1:2;127.0.0.2:3"], "127.0.0.2", "127.0.0.2"],
])("a zoo.cfg with %j serves clients on %s, and the AdminServer on %s", async (lines, clients, admin) => {
  const { options, closedPorts } = await readConfig(writeConfig([...lines, "admin.serverPort=0"]), {});
  expect([options.host, options.admin?.host]).toEqual([clients, admin]);
  expect(closedPorts).toHaveLength([clients, admin].filter((one) => one === "127.0.0.1").length);
});

test.each([
  ["the port for clients", ["clientPortAddress=0.0.0.0"]],
  ["the AdminServer", ["clientPortAddress=127.0.0.1", "admin.serverPort=0", "admin.serverAddress=0.0.0.0"]],
  ["the port for clients", ["server.1=127.0.0.1:1:2", "server.2=zk2.invalid:1:2"]],
  ["the port for links", ["clientPortAddress=127.0.0.1", "server.1=127.0.0.1:1:2", "quorumListenOnAllIPs=true"]],
])("a zoo.cfg that would open %s fails with the line that allows it: %j", async (port, lines) => {
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  await expect(serve({ config: writeConfig(lines) }, logger)).rejects.toThrow(
    new RegExp(`${port} on .*: ${trustLine}$`),
  );
});
