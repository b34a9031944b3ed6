import { createServer } from "node:net";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { Code, ConnectError } from "@connectrpc/connect";
import { hasOpenssl, makeCertificate } from "@tutti/testkit";
import { afterEach, expect, test } from "vitest";
import { t, udf } from "../../src/index.ts";
import { kMeans } from "../../src/ml/index.ts";
import { connectSpark } from "../../src/spark/index.ts";
import { playServer, responsesOf, resultComplete, sparkError } from "./played-server.ts";

const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const one of open.splice(0).reverse()) await one.close();
});

async function served(...given: Parameters<typeof playServer>): Promise<Awaited<ReturnType<typeof playServer>>> {
  const server = await playServer(...given);
  open.push(server);
  return server;
}

test("an address where nobody listens is reported at once", async () => {
  const closed = createServer().listen(0, "127.0.0.1");
  await once(closed, "listening");
  const { port } = closed.address() as AddressInfo;
  closed.close();
  await once(closed, "close");
  await expect(connectSpark(`sc://127.0.0.1:${port}`)).rejects.toMatchObject({ code: "connection-lost" });
});

test("a refused token is not-authorized", async () => {
  const server = await served({
    analyzePlan: () => {
      throw new ConnectError("Invalid authentication token", Code.Unauthenticated);
    },
  });
  await expect(connectSpark(server.address, { token: "wrong" })).rejects.toMatchObject({ code: "not-authorized" });
  expect(server.headers().get("authorization")).toBe("Bearer wrong");
});

test("a function gives each request its token, and unknown parameters are headers", async () => {
  const server = await served({
    async *executePlan() {
      yield* responsesOf(0, 1);
      yield resultComplete;
    },
  });
  let count = 0;
  const spark = await connectSpark(`${server.address}/;x-cluster=7`, { token: async () => `token-${(count += 1)}` });
  open.push(spark);
  const first = server.headers().get("authorization");
  await spark.rangeFrame(0, 1).collect();
  expect(server.headers().get("authorization")).not.toBe(first);
  expect(server.headers().get("x-cluster")).toBe("7");
});

test("a function that has no token is reported at once", async () => {
  const server = await served({});
  const cause = new Error("the vault is sealed");
  const connecting = connectSpark(server.address, { token: () => Promise.reject(cause) });
  await expect(connecting).rejects.toMatchObject({ code: "not-authorized", cause });
  expect(server.calls).toEqual([]);
});

test("a server that is older than Spark 4 is refused", async () => {
  const server = await served({
    analyzePlan: () => ({ result: { case: "sparkVersion", value: { version: "3.5.1" } } }),
  });
  await expect(connectSpark(server.address)).rejects.toThrow(/runs Spark 3\.5\.1/);
});

test.runIf(hasOpenssl)("a certificate must come from a known authority", async () => {
  const tls = makeCertificate();
  const server = await served({}, tls);
  await expect(connectSpark(`${server.address}/;use_ssl=true`)).rejects.toThrow(/\[connection-lost\].*certificate/);
  await expect(connectSpark(server.address, { tls: { ca: makeCertificate().cert } })).rejects.toThrow(/certificate/);
  const spark = await connectSpark(server.address, { tls: { ca: tls.cert } });
  open.push(spark);
  expect(spark.version).toBe("4.0.1");
});

test("a closed connection refuses new frames", async () => {
  const spark = await connectSpark((await served({})).address);
  await spark.close();
  await spark.close();
  expect(() => spark.rangeFrame(0, 1)).toThrow(/\[executor-closed\]/);
});

test("a cluster that forbids jars rejects JavaScript with the remedy, and other frames upload nothing", async () => {
  const server = await served({
    addArtifacts: () => Promise.reject(sparkError("FORBIDDEN", "no artifacts", Code.PermissionDenied)),
    async *executePlan() {
      yield* [...responsesOf(0, 3), resultComplete];
    },
  });
  const spark = await connectSpark(server.address);
  open.push(spark);
  const ids = spark.rangeFrame(0, 3);
  await ids.collect();
  expect(server.calls).not.toContain("addArtifacts");
  const actions = [
    () => ids.rdd.count(),
    () => spark.range(3).count(),
    () => ids.select((c) => udf([t.long], t.long, (id) => id)(c.id).as("id")).collect(),
    () => kMeans({ features: ["id"], clusterCount: 1 }).fit(ids),
  ];
  for (const action of actions) await expect(action()).rejects.toThrow(/cannot-travel.*no artifacts.*toLocal/);
  expect(server.calls.filter((name) => name === "executePlan")).toHaveLength(1);
});

test("JavaScript on an untested major version of Spark is rejected before any upload", async () => {
  const server = await served({
    analyzePlan: () => ({ result: { case: "sparkVersion", value: { version: "5.0.0" } } }),
  });
  const spark = await connectSpark(server.address);
  open.push(spark);
  await expect(spark.range(3).count()).rejects.toThrow(/cannot-travel.*4.0 to 4.3.*5.0.0.*upgrade Tutti/);
});
