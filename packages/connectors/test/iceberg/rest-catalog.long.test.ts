import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { inspect } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { icebergTable } from "../../src/iceberg/index.ts";

const metadata =
  '"metadata": {"format-version": 2, "snapshots": [{"snapshot-id": 9223372036854775807, "timestamp-ms": 0}]}';
const table = "shop.sales";

/** Starts a server whose function gets the path, the authorization and the body of a request. undefined: it never responds. */
async function serve(respond: (request: string) => readonly [number, string] | undefined): Promise<string> {
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const reply = respond([request.url, request.headers.authorization, body].filter(Boolean).join(" "));
      if (reply !== undefined) response.writeHead(reply[0], { location: "/elsewhere" }).end(reply[1]);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("a client logs in, follows the prefix, retries a busy server and renews an expired token", async () => {
  const login = "/v1/oauth/tokens grant_type=client_credentials&client_secret=a%3Ab&scope=catalog&client_id=me";
  const load = "/v1/w/1/namespaces/a.b%1Fc/tables/d%2Fe Bearer";
  const dialogue = [
    [login, 200, '{"access_token": "one"}'],
    ["/v1/config?warehouse=a%26b Bearer one", 200, '{"defaults": {"prefix": "x"}, "overrides": {"prefix": "w/1"}}'],
    [`${load} one`, 503, ""],
    [`${load} one`, 200, `{${metadata}}`],
    [`${load} one`, 401, ""],
    [login, 200, '{"access_token": "two"}'],
    [`${load} two`, 200, `{${metadata}}`],
  ] as const;
  const requests: string[] = [];
  const url = await serve((request) => dialogue[requests.push(request) - 1]?.slice(1) as [number, string]);
  const sales = icebergTable({ url, table: ["a.b", "c", "d/e"], warehouse: "a&b", credential: "me:a:b" });
  await sales.snapshots();
  expect(await sales.snapshots()).toMatchObject([{ snapshotId: 2n ** 63n - 1n }]);
  expect(requests).toEqual(dialogue.map(([request]) => request));
});

test.each([
  [401, { token: "sesame" }, /not-authorized.*pass a valid token/],
  [401, { headers: { authorization: "Basic sesame" } }, /not-authorized/],
  [400, { credential: "me:sesame/+" }, /not-authorized.*clientId:clientSecret/],
  [403, { token: "sesame" }, /not-authorized.*right to read shop\.sales/],
  [307, { credential: "me:sesame" }, /invalid-argument.*redirects/],
  [500, { token: "sesame" }, /connection-lost.*reconnectMs/],
])("status %i names its remedy, and no secret that the server repeats", async (status, login, message) => {
  const url = await serve((request) => [status, JSON.stringify({ error: { message: request } })]);
  const sales = icebergTable({ url, table, reconnectMs: 0, ...login });
  const error = await sales.snapshots().catch((thrown: unknown) => thrown);
  expect(String(error)).toMatch(message);
  expect(inspect([error, sales], { depth: 9 })).not.toContain("sesame");
});

test.each([
  ['"read-restrictions": {"required-row-filter": false}', "read restrictions"],
  ['"config": {"scan-planning-mode": "server"}', "server-side scan planning"],
])("a table with %s is rejected", async (member, message) => {
  const url = await serve(() => [200, `{${metadata}, ${member}}`]);
  await expect(icebergTable({ url, table }).snapshots()).rejects.toThrow(message);
});

test("a catalog may move its tables within its origin, but the login does not follow it elsewhere", async () => {
  const requests: string[] = [];
  const url = await serve((request) => {
    requests.push(request);
    const uri = request.startsWith("/near") ? `${url}/iceberg/` : "http://localhost:1";
    if (request.includes("/config")) return [200, JSON.stringify({ overrides: { uri } })];
    return request.startsWith("/iceberg") ? [200, `{${metadata}}`] : [404, "{}"];
  });
  await icebergTable({ url: `${url}/near`, table }).snapshots();
  await expect(icebergTable({ url: `${url}/far`, table }).snapshots()).rejects.toThrow("refers to http://localhost:1");
  expect(requests.filter((one) => one.includes("tables"))).toEqual(
    ["/iceberg", "/far"].map((one) => `${one}/v1/namespaces/shop/tables/sales`),
  );
});

test("a signal ends the wait for a silent catalog", async () => {
  const controller = new AbortController();
  const url = await serve((): undefined => {
    controller.abort();
  });
  await expect(icebergTable({ url, table }).snapshots({ signal: controller.signal })).rejects.toThrow("[canceled]");
});

test.each([
  [{ url: undefined }, "pass url and table"],
  [{ url: "https://me:sesame@localhost" }, "no password"],
  [{ path: "a.metadata.json" }, "remove url, table"],
  [{ table: "sales" }, "namespace.name"],
  [{ snapshotId: 1 }, "a number rounds it"],
  [{ snapshotId: 1n, ref: "a" }, "only one of snapshotId, ref"],
  [{ timestamp: "2024-01-01" }, "timestamp must be"],
  [{ token: "open\nsesame" }, "single lines"],
  [{ scope: "all" }, "require credential"],
  [{ password: "sesame" }, "password"],
  [{ branch: "a" }, "use ref"],
  [{ sigv4: { name: "glue" } }, "sigv4"],
  [{ vendedCredentials: "yes" }, "must be a boolean"],
])("the options %o are rejected at once", (options, message) => {
  const create = (): unknown => icebergTable({ url: "http://localhost", table, ...options } as never);
  expect(create).toThrow(message);
  expect(create).not.toThrow("sesame");
});
