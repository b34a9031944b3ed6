import dns from "node:dns";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { storage } from "@tutti/dataset/tables";
import { untilAborted } from "@tutti/dataset/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import { stubS3 } from "../../../dataset/test/files/s3/stub-s3.ts";
import { RestCatalog } from "../../src/iceberg/rest-catalog.ts";
import { loginIn, openLoans, type LentCredentials } from "../../src/iceberg/lent-credentials.ts";

const store = await stubS3(import.meta.dirname);

test("a lent secret that no header can carry is rejected at once, without its text", () => {
  const config = { "s3.access-key-id": "key-id", "s3.secret-access-key": "secret", "s3.session-token": "sesame\nmore" };
  expect(() => loginIn({ listed: [], config }, "s3://lake/a")).toThrow(/^(?!.*sesame).*s3\.session-token/s);
});

test("a query reads on if another query of the table ends while it renews their credentials", async () => {
  const file = "s3://lake/sales/a";
  store.put("lake/sales/a", "rows");
  const keys = { "s3.access-key-id": "key-id", "s3.secret-access-key": "secret" };
  const expired: LentCredentials = { listed: [], config: { ...keys, "s3.session-token-expires-at-ms": "1" } };
  const staying = openLoans("sales", expired, async () => ({ listed: [], config: keys }));
  onTestFinished(staying.close);
  const ending = openLoans("sales", expired, (signal) => {
    queueMicrotask(ending.close);
    return untilAborted(() => Promise.withResolvers<never>().promise, signal);
  });
  for (const loans of [staying, ending]) loans.cover([file]);
  expect(await storage.stat(file)).toMatchObject({ bytes: 4 });
});

const lentKeys = { "s3.access-key-id": "lent", "s3.secret-access-key": "secret" };

/** Opens a table of a catalog that lends `config` on request. Returns the number of these requests. */
async function openTable(file: string, config: object, options: object = {}): Promise<() => number> {
  let borrowCount = 0;
  const server = createServer(({ headers }, response) => {
    const isAsked = headers["x-iceberg-access-delegation"] !== undefined;
    if (isAsked) borrowCount += 1;
    const metadata = { "format-version": 2, location: "s3://lake/sales" };
    response.end(JSON.stringify({ metadata, ...(isAsked && { config }) }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { loans } = await new RestCatalog({ url, table: "shop.sales", ...options }).loadForQuery(undefined);
  onTestFinished(() => loans?.close());
  loans?.cover([file]);
  store.put(file.slice("s3://".length), "rows");
  return () => borrowCount;
}

function denyOwnLogin(): void {
  store.fail = ({ headers }) => (headers.authorization?.includes("Credential=lent/") === true ? undefined : 403);
}

test("a table borrows credentials once, and only when the store denies those of the process", async () => {
  const file = "s3://lake/sales/a";
  const borrowCount = await openTable(file, lentKeys);
  await storage.stat(file);
  expect(borrowCount()).toBe(0);
  denyOwnLogin();
  expect(await Promise.all([storage.stat(file), storage.stat(file)])).toMatchObject([{ bytes: 4 }, { bytes: 4 }]);
  expect(borrowCount()).toBe(1);
});

test.each([
  ["the catalog lends nothing", {}, {}],
  ["vendedCredentials is false", lentKeys, { vendedCredentials: false }],
])("a denied login is the error if %s", async (_, config, options) => {
  await openTable("s3://lake/sales/a", config, options);
  denyOwnLogin();
  await expect(storage.read("s3://lake/sales/a")).rejects.toThrow(/\[unreadable\].*responded with 403/);
});

test.each([
  [true, ["store.localhost", "lake.store.localhost", "lake.store.localhost"]],
  [false, ["store.localhost", "store.localhost"]],
])(
  "with s3.path-style-access: false, the bucket moves to the host if paths are rejected: %s",
  async (rejects, expected) => {
    const loopback = dns.lookup;
    vi.spyOn(dns, "lookup").mockImplementation(((_: string, options: dns.LookupOptions, done: () => void) =>
      loopback("127.0.0.1", options, done)) as never);
    const hosts: string[] = [];
    const server = createServer(({ headers, url }, response) => {
      const host = headers.host?.split(":")[0] ?? "";
      hosts.push(host);
      const isServed = rejects ? host.startsWith("lake.") && url === "/sales/a" : url === "/lake/sales/a";
      response.writeHead(isServed ? 200 : 403, { "content-length": 4 }).end("rows");
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    const endpoint = `http://store.localhost:${(server.address() as AddressInfo).port}`;
    const config = { ...lentKeys, "s3.endpoint": endpoint, "s3.path-style-access": "false" };
    await openTable("s3://lake/sales/a", config, { vendedCredentials: true });
    for (let count = 0; count < 2; count += 1)
      expect(await storage.stat("s3://lake/sales/a")).toMatchObject({ bytes: 4 });
    expect(hosts).toEqual(expected);
  },
);
