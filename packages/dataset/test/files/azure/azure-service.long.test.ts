import { expect, test, vi } from "vitest";
import { azureService } from "../../../src/files/azure/azure-service.ts";
import { findAzureSettings } from "../../../src/files/azure/azure-settings.ts";
import { createObjectStore } from "../../../src/files/buckets/object-store.ts";
import { lendLogin } from "../../../src/files/catalog-logins.ts";
import { claimOutput } from "../../../src/files/commits/claim/output-claim.ts";
import { locate } from "../../../src/files/location.ts";
import { scriptStore } from "../buckets/script-store.ts";
import type { Reply } from "../buckets/serve-replies.ts";

const files = createObjectStore(azureService);
const script = await scriptStore((address) => ({
  AZURE_STORAGE_SERVICE_ENDPOINT: address,
  AZURE_STORAGE_ACCOUNT: "shop",
  AZURE_STORAGE_SAS_TOKEN: "?sp=r&sig=secret%2B",
}));
const failure = (status: number, code: string): Reply => [status, "", { "x-ms-error-code": code }];
const page = (blobs: string, next: string = ""): Reply => [
  200,
  `<EnumerationResults><Blobs>${blobs}</Blobs><NextMarker>${next}</NextMarker></EnumerationResults>`,
];
const folder = (name: string): string =>
  `<Blob><Name>${name}</Name><Properties><ResourceType>directory</ResourceType></Properties></Blob>`;
const copied = (status: string, source: string = "a"): Reply => [
  200,
  "",
  { etag: "1", "x-ms-copy-status": status, "x-ms-copy-source": `http://127.0.0.1/lake/${source}` },
];
const copy = (): Promise<void> => files.copyAll([{ from: "/lake/a", to: "/lake/b" }]);

test("a listing continues after empty pages and throttling, and decodes its names", async () => {
  const seen = script(
    page("", "a"),
    failure(503, "ServerBusy"),
    page(`${folder("in/sub")}<Blob><Name>in/&apos;&#xD;&amp;lt;%41</Name></Blob>`, "b"),
    page('<BlobPrefix><Name>in/sub/</Name></BlobPrefix><Blob><Name Encoded="true">in%2F%EF%BF%BE</Name></Blob>'),
  );
  expect((await files.list("/lake/in")).map(({ name }) => name)).toEqual(["sub", "'\r&lt;%41", "\ufffe"]);
  expect(seen.map(({ url }) => url.searchParams.get("marker"))).toEqual([null, "a", "a", "b"]);
  expect(seen[0]?.url.searchParams.get("sig")).toBe("secret+");
});

test("real directories are removed after their entries", async () => {
  const isFolder: Reply = [200, "", { "x-ms-meta-hdi_isfolder": "true" }];
  const listing = page(`${folder("a/b")}${folder("a/b/c")}<Blob><Name>a/b/c/x</Name></Blob>`);
  const seen = script(listing, [202], isFolder, [202], isFolder, [202], [202]);
  await files.remove("/lake/a");
  const removed = seen.filter(({ method }) => method === "DELETE").map(({ url }) => url.pathname);
  expect(removed).toEqual(["/lake/a/b/c/x", "/lake/a/b/c", "/lake/a/b", "/lake/a"]);
});

test("a copy that fails in the background is an error", async () => {
  script(copied("pending"), copied("failed"));
  await expect(copy()).rejects.toThrow("the copy to az://lake/b has failed");
});

test("a copy joins one from the same source, and replaces any other blob", async () => {
  const joined = script(failure(409, "BlobAlreadyExists"), copied("pending"), copied("success"));
  await copy();
  expect(joined.map(({ method }) => method)).toEqual(["PUT", "HEAD", "HEAD"]);
  const replaced = script(failure(409, "BlobAlreadyExists"), copied("success", "other"), copied("success"));
  await copy();
  expect(replaced[2]?.headers["if-match"]).toBe("1");
});

test("without the library a public container is read, and a hidden one names the package", async () => {
  vi.stubEnv("AZURE_STORAGE_SAS_TOKEN", undefined);
  script([200, "", { "content-length": 3 }], failure(404, "ResourceNotFound"));
  expect(await files.look("/open/a")).toMatchObject({ bytes: 3 });
  await expect(files.look("/lake/a")).rejects.toThrow("npm install @azure/identity");
});

test("the variables apply only to their own account, and only hosts of Azure are accepted", async () => {
  vi.stubEnv(
    "AZURE_STORAGE_CONNECTION_STRING",
    "AccountName=shop;AccountKey=a2V5==;EndpointSuffix=core.chinacloudapi.cn",
  );
  const own = await findAzureSettings("");
  expect(own.endpoint).toBe("https://shop.blob.core.chinacloudapi.cn");
  expect(await own.logIn()).toEqual({ kind: "key", secret: "a2V5==" });
  const other = await findAzureSettings("other.dfs.core.windows.net");
  expect(other.endpoint).toBe("https://other.blob.core.windows.net");
  await expect(other.logIn()).rejects.toThrow("no Azure credentials found");
  await expect(findAzureSettings("shop.dfs.elsewhere.test")).rejects.toThrow("must be ACCOUNT.dfs.core.windows.net");
});

test("a name that ends with a dot is not written", async () => {
  await expect(files.makeDirectory("/lake/firm=Inc./day=1")).rejects.toThrow("must not end with a dot");
});

test("the repeated release of a claim spares that of the next writer", async () => {
  const seen = script([404], [201, "", { etag: "7" }], [412], failure(500, "OperationTimedOut"), [412]);
  await (await claimOutput(azureService, "/claimed/out"))?.release();
  expect(seen[4]).toMatchObject({ method: "DELETE", headers: { "if-match": "7" } });
});

test("a listing starts at a name, and continues by its marker alone", async () => {
  const seen = script(page("", "a"), page(""));
  await files.list("/lake/log", { after: "007" });
  expect(seen.map(({ url }) => url.searchParams.get("startFrom"))).toEqual(["log/007", null]);
});

test("the addresses of wasbs:// and of OneLake lead to the Blob service", async () => {
  const seen = script([200]);
  const { files: store, path } = locate("wasbs://lake@shop.blob.core.windows.net/a");
  await store.openWrite(path).then((writer) => writer.close());
  expect(seen.map(({ url }) => url.pathname)).toEqual(["/lake/a"]);
  for (const account of ["onelake", "westus-onelake"])
    expect(await findAzureSettings(`${account}.dfs.fabric.microsoft.com`)).toMatchObject({
      endpoint: `https://${account}.blob.fabric.microsoft.com`,
    });
});

test("a lent signature serves only reads of its objects, and is renewed after a rejection", async () => {
  const found: Reply = [200, "", { "content-length": "0" }];
  const seen = script([403], found, found, [201], found);
  const end = lendLogin(["wasbs://lake@shop.blob.core.windows.net/a"], async (_, stale) => ({
    token: stale ? "sig=new" : "sig=old",
  }));
  const name = "/lake@shop.blob.core.windows.net/a";
  for (const one of [name, `${name}b`]) await azureService.look(one);
  await azureService.put(name, Buffer.alloc(0), undefined);
  end();
  await azureService.look(name);
  expect(seen.map(({ url }) => url.searchParams.get("sig"))).toEqual(["old", "new", "secret+", "secret+", "secret+"]);
});

test("UseDevelopmentStorage=true means the account of the emulator", async () => {
  vi.stubEnv("AZURE_STORAGE_CONNECTION_STRING", "UseDevelopmentStorage=true;");
  const settings = await findAzureSettings("");
  expect(settings).toMatchObject({ account: "devstoreaccount1", endpoint: "http://127.0.0.1:10000/devstoreaccount1" });
  expect(await settings.logIn()).toMatchObject({ kind: "key" });
  vi.stubEnv("AZURE_STORAGE_CONNECTION_STRING", "UseDevelopmentStorage=true;DevelopmentStorageProxyUri=http://other");
  await expect(findAzureSettings("")).rejects.toThrow("BlobEndpoint");
});
