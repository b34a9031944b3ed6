import { once } from "node:events";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { Code, ConnectError } from "@connectrpc/connect";
import { expect, onTestFinished, test, vi } from "vitest";
import type { TableSink, TableSource } from "../../src/index.ts";
import { connectSpark, type SparkOptions } from "../../src/spark/index.ts";
import { playServer, responsesOf, resultComplete, sparkError } from "./played-server.ts";

async function connected(service: Parameters<typeof playServer>[0], options: SparkOptions = {}, parameters = "") {
  const server = await playServer({
    async *executePlan() {
      yield* [...responsesOf(0, 1), resultComplete];
    },
    ...service,
  });
  onTestFinished(server.close);
  const spark = await connectSpark(server.address + parameters, options);
  onTestFinished(() => spark.close());
  return { server, spark };
}

const version = {
  serverSideSessionId: "server-1",
  result: { case: "sparkVersion", value: { version: "4.0.1" } },
} as const;

test("a server may reject the optional settings, but not those of the program", async () => {
  const service: Parameters<typeof playServer>[0] = {
    config: ({ operation }) =>
      /maxIterations|codec|own/.test(JSON.stringify(operation))
        ? Promise.reject(sparkError("CONFIG_NOT_AVAILABLE", "no"))
        : {},
  };
  await connected(service, {}, "/;use_ssl=False");
  await expect(connected(service, { settings: { "spark.own": "1" } })).rejects.toThrow(/CONFIG_NOT_AVAILABLE/);
});

test.each<[string, readonly number[], SparkOptions, RegExp]>([
  ["a request that is too large is sent once", [413], {}, /too large.*client_max_body_size/],
  ["a rejected token is sent once", [403], { token: "fixed" }, /not-authorized/],
  ["rejected headers are renewed once", [401, 401], { headers: () => ({}) }, /not-authorized/],
  ["a cluster that is starting is waited for", [503, 502, 404], {}, /HTTP 404/],
])("%s", async (_, statuses, options, message) => {
  let count = 0;
  const gateway = createServer((__, response) => void response.writeHead(statuses[count++] ?? 500).end());
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void gateway.close());
  await expect(connectSpark(`sc://127.0.0.1:${(gateway.address() as AddressInfo).port}`, options)).rejects.toThrow(
    message,
  );
  expect(count).toBe(statuses.length);
});

test("a query outlasts failures of the function for its headers", async () => {
  let value = "first";
  let failureCount = 0;
  const headers = async () => (failureCount-- > 0 ? Promise.reject(new Error("sealed")) : { "x-auth": value });
  const { spark, server } = await connected({}, { headers });
  [value, failureCount] = ["second", 2];
  expect(await spark.rangeFrame(1).collect()).toEqual([{ id: 0n }]);
  expect(server.headers().get("x-auth")).toBe("second");
});

test("the user is the login, and a shared session keeps its user and its time zone", async () => {
  vi.stubEnv("SPARK_USER", "ada");
  const zoneSetters: unknown[] = [];
  const service: Parameters<typeof playServer>[0] = {
    releaseExecute: ({ sessionId }) =>
      sessionId === "new" ? Promise.reject(sparkError("INVALID_HANDLE.SESSION_NOT_FOUND", "no")) : {},
    config({ operation, userContext }) {
      if (JSON.stringify(operation).includes("UTC")) zoneSetters.push(userContext?.userId);
      return {};
    },
  };
  for (const parameters of ["", "/;session_id=old", "/;session_id=new"]) await connected(service, {}, parameters);
  expect(zoneSetters).toEqual(["ada", "tutti"]);
});

test("a canceled write is interrupted before its error, even if the first interrupt overtakes it", async () => {
  const stop = new AbortController();
  let interruptCount = 0;
  const { spark } = await connected({
    async *executePlan(_, { signal }) {
      stop.abort();
      await once(signal, "abort");
      yield resultComplete;
    },
    interrupt: () => ({ interruptedIds: (interruptCount += 1) > 1 ? ["one"] : [] }),
  });
  await expect(spark.rangeFrame(1).write.parquet("out", { signal: stop.signal })).rejects.toMatchObject({
    code: "canceled",
    maybeApplied: true,
  });
  expect(interruptCount).toBe(2);
});

test("a table without a description for Spark is rejected, and a missing jar is named without secrets", async () => {
  const { spark } = await connected({
    analyzePlan: ({ analyze }) =>
      analyze.case === "schema" ? Promise.reject(new ConnectError("no driver for s3cret", Code.Internal)) : version,
  });
  const plain = {
    name: "shop",
    secrets: { PASSWORD: "s3cret" },
    open: () => expect.unreachable(),
    begin: () => expect.unreachable(),
  };
  await expect(spark.read.from(plain).count()).rejects.toThrow(/Spark cannot read the source shop/);
  await expect(spark.rangeFrame(1).write.to(plain)).rejects.toThrow(/Spark cannot write to the sink shop/);
  const source = { format: "jdbc", options: {} };
  const described: TableSource = {
    ...plain,
    spark: {
      jar: { coordinates: "org.shop:driver:1", missing: /no driver/ },
      open: async (_, cluster) => ({ schema: await cluster.schemaOf(source), scan: () => source }),
    },
  };
  const error = await spark.read
    .from(described)
    .count()
    .catch((thrown: unknown) => thrown);
  expect(String(error)).toContain("org.shop:driver:1");
  expect(inspect(error, { depth: 9 })).not.toContain("s3cret");
});

test("a write to a table rejects a column name in which Spark would replace a variable", async () => {
  const { spark } = await connected({});
  const sink: TableSink = {
    name: "shop",
    begin: () => expect.unreachable(),
    spark: {
      write: ({ schema }, writer) => writer.save({ format: "jdbc", mode: "append", options: {}, schema }).then(() => 1),
    },
  };
  const frame = spark.createDataFrame([{ price: 1, "price${unit}": 2 }]);
  await expect(frame.write.to(sink)).rejects.toThrow("Spark would replace ${unit} in a name");
});

test("an authorization header is not sent in the clear to an address other than loopback", async () => {
  let requestCount = 0;
  const server = createServer((_, response) => void ((requestCount += 1), response.writeHead(401).end()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  // This address reaches the own machine, but does not count as loopback.
  const address = `sc://0.0.0.0:${(server.address() as AddressInfo).port}`;
  const headers = { Authorization: "Bearer private" };
  await expect(connectSpark(address, { headers, reconnectMs: 0 })).rejects.toThrow("connection-lost");
  await expect(connectSpark(`${address}/;authorization=private`, { reconnectMs: 0 })).rejects.toThrow(
    "connection-lost",
  );
  await expect(connectSpark(address, { headers: () => headers, reconnectMs: 0 })).rejects.toThrow("requires TLS");
  expect(requestCount).toBe(0);
});
