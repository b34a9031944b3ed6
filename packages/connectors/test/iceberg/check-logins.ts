import { deepStrictEqual, doesNotMatch, match, ok, rejects, strictEqual } from "node:assert";
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { createContext } from "@tutti/dataset";
import { collectWarnings } from "@tutti/testkit";
import { meterStore } from "../../../dataset/test/files/s3/meter-store.ts";
import { startS3 } from "../../../dataset/test/files/s3/start-s3.ts";
import { icebergTable, type IcebergCatalogOptions } from "../../src/iceberg/index.ts";
import { withWorkers } from "../interop/check-store.ts";
import { idsOf, type IcebergTrial } from "./iceberg-trial.ts";

/** The parts of a hosted catalog that Apache's server lacks. */
interface Gateway {
  accepts: (request: IncomingMessage) => Promise<boolean>;
  /** Returns members for the response with a table. */
  lend: (isAsked: boolean) => object;
}

async function serveGateway(target: string, gateway: Gateway): Promise<{ readonly url: string } & Disposable> {
  const answer = async (request: IncomingMessage): Promise<readonly [number, string]> => {
    // AWS quotes a request whose signature it rejects.
    if (!(await gateway.accepts(request))) return [403, JSON.stringify({ message: JSON.stringify(request.headers) })];
    const response = await fetch(`${target}${request.url}`);
    const isAsked = String(request.headers["x-iceberg-access-delegation"]).includes("vended-credentials");
    const members =
      request.url?.includes("/tables/") === true ? JSON.stringify(gateway.lend(isAsked)).slice(1, -1) : "";
    return [response.status, (await response.text()).replace(/}$/, (end) => (members && `,${members}`) + end)];
  };
  const server = createServer(
    (request, response) => void answer(request).then(([status, body]) => response.writeHead(status).end(body)),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

/** Reads a table from a store that verifies signatures, while the environment has neither its address nor its keys. */
export async function checkLogins(
  { check, python }: IcebergTrial,
  catalog: { readonly url: string; readonly root: string },
): Promise<void> {
  const s3 = await startS3("lake");
  const {
    AWS_ACCESS_KEY_ID: key,
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_CONFIG_FILE,
    AWS_SHARED_CREDENTIALS_FILE,
  } = s3.environment;
  const setEnvironment = (variables: object = {}): void => {
    for (const name of Object.keys(process.env).filter((one) => one.startsWith("AWS_")))
      Reflect.deleteProperty(process.env, name);
    // Requests without lent credentials go to another server of this suite, which has no buckets.
    const base = {
      AWS_CONFIG_FILE,
      AWS_SHARED_CREDENTIALS_FILE,
      AWS_EC2_METADATA_DISABLED: "true",
      AWS_ENDPOINT_URL: catalog.url,
    };
    Object.assign(process.env, base, variables);
  };
  const keys = {
    "s3.endpoint": s3.address,
    "s3.access-key-id": key,
    "s3.secret-access-key": secret,
    "s3.region": "us-east-1",
  };
  await python(
    `
    use_files("s3://lake", **keys)
    table = catalog.create_table("shop.north.lent", pa.schema({"id": pa.int64()}), "s3://lake/lent")
    for id in range(4):
        append(table, [{"id": id}, {"id": id + 4}])
    add_deletes(table, 2, [], [{"id": 0}])
    open(f"{root}/lent.metadata.json", "w").write(table.metadata.model_dump_json())
    use_rest(url)
    catalog.register_table(("shop", "north", "lent é"), f"file://{root}/lent.metadata.json")`,
    { keys, ...catalog },
  );
  const ids = [1, 2, 3, 4, 5, 6, 7];
  const lent = (config: object = {}, prefix = "s3://lake/lent"): object => ({
    "storage-credentials": [{ prefix, config: { ...keys, ...config } }],
  });
  const wrong = { "s3.secret-access-key": "open-sesame" };
  const gateway: Gateway = { accepts: async () => true, lend: (isAsked) => (isAsked ? lent() : {}) };
  using server = await serveGateway(catalog.url, gateway);
  const table = (options: Partial<IcebergCatalogOptions> = {}) =>
    icebergTable({ url: server.url, table: "shop.north.lent é", ...options });
  const read = async (options: Partial<IcebergCatalogOptions> = {}): Promise<readonly number[]> => {
    await using tutti = createContext();
    return await idsOf(tutti.read.from(table(options)));
  };
  try {
    await check("a process without a login borrows one, and only for the table's query", async () => {
      setEnvironment();
      await using tutti = createContext();
      const frame = tutti.read.from(table());
      deepStrictEqual(await idsOf(frame), ids);
      doesNotMatch(await frame.explain(), /access-key/);
      const file = await python<string>(
        "result = next(iter(table.scan(snapshot_id=table.history()[0].snapshot_id).plan_files())).file.file_path",
      );
      await rejects(tutti.read.parquet(file).collect());
      await rejects(read({ vendedCredentials: false }), /vendedCredentials: true/);
    });
    await check("a process with a login borrows one only if it asks, or if the store denies its own", async () => {
      setEnvironment({ AWS_ACCESS_KEY_ID: "other", AWS_SECRET_ACCESS_KEY: "other", AWS_ENDPOINT_URL: s3.address });
      gateway.lend = () => lent();
      deepStrictEqual(await read(), ids);
      await rejects(read({ vendedCredentials: false }), /403/);
      deepStrictEqual(await read({ vendedCredentials: true }), ids);
      deepStrictEqual(await read({ headers: { "X-Iceberg-Access-Delegation": "vended-credentials" } }), ids);
      setEnvironment(s3.environment);
      gateway.lend = () => lent(wrong);
      deepStrictEqual(await read({ headers: { "X-Iceberg-Access-Delegation": "vended-credentials" } }), ids);
      gateway.lend = () => ({});
      match(String(await collectWarnings(() => read({ vendedCredentials: true }))), /has no effect/);
    });
    await check("credentials serve only their prefix, and the longest prefix wins", async () => {
      setEnvironment();
      gateway.lend = () => ({ ...lent({}, "s3://lake/le"), config: keys });
      await rejects(read());
      gateway.lend = () => ({ config: keys });
      deepStrictEqual(await read(), ids);
      const both = [
        { prefix: "s3", config: { ...keys, ...wrong } },
        { prefix: "s3a://lake/lent/", config: keys },
      ];
      gateway.lend = () => ({ "storage-credentials": both });
      deepStrictEqual(await read(), ids);
    });
    await check("rejected and expired credentials are renewed, and no error shows them", async () => {
      for (const first of [wrong, { ...wrong, "s3.session-token-expires-at-ms": "1" }]) {
        const responses = [lent(first)];
        gateway.lend = (isAsked) => (isAsked ? (responses.pop() ?? lent()) : {});
        deepStrictEqual(await read({ vendedCredentials: true }), ids);
      }
      gateway.lend = () => lent(wrong);
      const error = await read().catch((thrown: unknown) => thrown);
      match(String(error), /rejected the credentials that the catalog has lent/);
      doesNotMatch(inspect(error, { depth: 9 }), /sesame/);
    });
    await check("workers read with lent credentials, and get new ones if theirs are rejected", () =>
      withWorkers({ killedCount: 0 }, async (tutti) => {
        const meter = await meterStore(s3.address);
        let lentCount = 0;
        gateway.lend = () => ((lentCount += 1), lent({ "s3.endpoint": meter.address }));
        const [, beforeDeletes] = await table().snapshots();
        const frame = tutti.read.from(table({ snapshotId: beforeDeletes?.snapshotId ?? 0n, vendedCredentials: true }));
        const warningsOfRead = async (): Promise<string> =>
          String(await collectWarnings(async () => deepStrictEqual(await idsOf(frame), [0, 1, 2, 4, 5, 6])));
        strictEqual(await warningsOfRead(), "");
        // The driver has its copies by now, so only tasks ask for the bytes of data files.
        const isOfTask = ({ method, url }: IncomingMessage): boolean =>
          method === "GET" && url?.endsWith(".parquet") === true;
        const renewedCount = lentCount + 2;
        meter.denies = (request) => isOfTask(request) && lentCount < renewedCount;
        deepStrictEqual([await warningsOfRead(), lentCount], ["", renewedCount]);
        meter.denies = isOfTask;
        match(await warningsOfRead(), /the driver reads the files/);
        meter.close();
      }),
    );
    await check("AWS's library computes the same signature for each request to the catalog", async () => {
      setEnvironment({ ...s3.environment, AWS_SESSION_TOKEN: "" });
      gateway.lend = () => ({});
      let count = 0;
      gateway.accepts = async ({ url, headers }) => {
        count += 1;
        const variables = { request: `${server.url}${url}`, headers, key, secret };
        return await python("result = is_signed(request, headers, 'glue', 'eu-west-1', key, secret)", variables);
      };
      const sigv4 = { service: "glue", region: "eu-west-1" };
      deepStrictEqual(await read({ sigv4, warehouse: "1:s3tablescatalog/a b", token: "bearer" }), ids);
      ok(count >= 2);
      await rejects(read(), /sigv4: true/);
      setEnvironment({ ...s3.environment, AWS_SESSION_TOKEN: "open-sesame" });
      const error = await read({ sigv4: true }).catch((thrown: unknown) => thrown);
      match(String(error), /not-authorized.*service and region/);
      strictEqual(inspect(error, { depth: 9 }).includes("sesame"), false);
    });
  } finally {
    await s3.stop();
  }
}
