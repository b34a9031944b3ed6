import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { detailOf } from "@tutti/stdx";
import { scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { listIfAllowed } from "../../src/files/commits/list-if-allowed.ts";
import { commitLogName } from "../../src/files/commits/log/replace-partitions.ts";
import { locate } from "../../src/files/location.ts";
import { createContext } from "../../src/index.ts";
import { cloudVariables, serveReplies, type Reply, type SeenRequest } from "./buckets/serve-replies.ts";

/** Starts a server that stands for all stores, and returns its host. */
async function serveStores(reply: (request: SeenRequest) => Reply): Promise<string> {
  const server = await serveReplies(reply);
  onTestFinished(() => server[Symbol.dispose]());
  const { address } = server;
  const variables = {
    AWS_ENDPOINT_URL: address,
    AWS_ACCESS_KEY_ID: "key-id",
    AWS_SECRET_ACCESS_KEY: "secret",
    AWS_CONFIG_FILE: "none",
    AWS_SHARED_CREDENTIALS_FILE: "none",
    CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE: `${address}/storage/v1/`,
    CLOUDSDK_AUTH_ACCESS_TOKEN: "secret",
    AZURE_STORAGE_SERVICE_ENDPOINT: address,
    AZURE_STORAGE_ACCOUNT: "shop",
    AZURE_STORAGE_SAS_TOKEN: "?sp=r&sig=secret",
  };
  for (const name of cloudVariables()) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  return new URL(address).host;
}

function list(name: string): Promise<unknown> {
  const place = locate(name);
  return listIfAllowed(place.files, place.path);
}

const ofHadoop = (exception: string): Reply => [403, { RemoteException: { exception, message: "no" } }];

test.skipIf(process.platform === "win32")(
  "a read of the partition status=403 fails if the listing of its commits fails for another reason",
  async () => {
    const partition = path.join(scratchFolder(), "status=403");
    mkdirSync(partition);
    writeFileSync(path.join(partition, "part-00000.txt"), "row");
    await using tutti = createContext();
    expect(await tutti.textFile(partition).collect()).toEqual(["row"]);
    symlinkSync(commitLogName, path.join(partition, commitLogName));
    await expect(tutti.textFile(partition).collect()).rejects.toThrow(/status=403.* cannot be read: .*ELOOP.*scandir/);
  },
);

test.each<[store: string, denial: Reply, failure: Reply]>([
  ["s3://denied", [403], [400]],
  ["gs://denied", [403], [400]],
  ["az://denied", [403], [400]],
  ["webhdfs://HOST", ofHadoop("AccessControlException"), ofHadoop("IOException")],
])("a denied listing in the store %s is empty, and another failure is an error", async (store, denial, failure) => {
  let reply = denial;
  const root = store.replace("HOST", await serveStores(() => reply));
  expect(await list(`${root}/logs/day=1`)).toEqual([]);
  reply = failure;
  await expect(list(`${root}/status=403`)).rejects.toThrow(`responded with ${failure[0]}`);
});

test("only the status of a web server makes a read denied, and its directories cannot be listed", async () => {
  const host = await serveStores(({ url }) => [url.pathname.includes("=") ? 400 : 403]);
  const denialOf = async (name: string): Promise<unknown> => {
    const place = locate(`http://${host}/${name}`);
    return await place.files.look(place.path).catch((thrown: unknown) => detailOf(thrown, "denied")?.kind ?? "other");
  };
  expect([await denialOf("a.csv"), await denialOf("status=403/a.csv")]).toEqual(["denied", "other"]);
  await expect(list(`http://${host}/status=403`)).rejects.toThrow("cannot be listed over HTTP");
});

test.skipIf(process.platform === "win32")("a denied local listing is empty", () => {
  const urlOf = (name: string): string => JSON.stringify(new URL(`../../src/files/${name}`, import.meta.url).href);
  const program = `
    import { listIfAllowed } from ${urlOf("commits/list-if-allowed.ts")};
    import { localFiles } from ${urlOf("local-files.ts")};
    // Root may read every directory.
    if (process.getuid() === 0) process.setuid(65534);
    console.log(await listIfAllowed(localFiles, process.argv[1]));`;
  const root = mkdtempSync(path.join(tmpdir(), "tutti-listing-"));
  mkdirSync(path.join(root, "entry"));
  chmodSync(root, 0);
  onTestFinished(() => {
    chmodSync(root, 0o700);
    rmSync(root, { recursive: true });
  });
  const args = ["--conditions=@tutti/source", "--input-type=module", "--eval", program, root];
  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toBe("[]\n");
});
