import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, readdirSync } from "node:fs";
import { connect, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { connectSpark, type Spark } from "@tutti/dataset/spark";
import { newName, type ClusterTrial } from "./cluster-trial.ts";

/** Connects through a gateway, which shows the path and the body of each request to `allows`. */
async function connectThrough(address: string, allows: (request: string) => boolean): Promise<Spark> {
  const upstream = connect(address.replace("sc:", "http:")).on("error", () => undefined);
  const server = createServer((request, response) => {
    const forward = (body: Buffer): void => {
      if (!allows(request.url + body.toString())) return void response.writeHead(403).end();
      const sent = upstream.request(request.headers).on("error", () => response.destroy());
      sent.on("response", ({ ":status": status = 200, ...headers }) => {
        response.writeHead(status, headers);
        if ("grpc-status" in headers) response.addTrailers(headers);
      });
      sent.on("trailers", (trailers) => response.addTrailers(trailers));
      sent.end(body).pipe(response);
    };
    buffer(request).then(forward, () => undefined);
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return await connectSpark(`sc://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

export async function checkGateway({ check, tutti, hosts }: ClusterTrial): Promise<void> {
  await check("gateway: without the jar, rows wait beside the target only if needed and allowed", async () => {
    let forbidden = /AddArtifacts/;
    await using spark = await connectThrough(hosts.address, (request) => !forbidden.test(request));
    const parent = `${hosts.drive}/${newName()}`;
    const output = `${parent}/out`;
    mkdirSync(parent);
    await spark.rangeFrame(4).cache().write.mode("overwrite").parquet(output);
    assert.deepEqual(readdirSync(parent), ["out"]);
    const query = `select id from range(4) where id > (select min(id) from parquet.\`${output}\`)`;
    await spark.sparkSql(query).write.mode("overwrite").parquet(output);
    assert.equal(readdirSync(parent).length, 2);
    forbidden = /AddArtifacts|\/_tutti-/;
    const warnings: string[] = [];
    process.on("warning", ({ message }) => warnings.push(message));
    await spark.read.parquet(output).filter("id > 1").cache().write.mode("overwrite").parquet(output);
    assert.deepEqual(await tutti.read.parquet(output).orderBy("id").collect(), [{ id: 2n }, { id: 3n }]);
    assert.match(warnings.join(), /cannot stage rows beside/);
    // As a pattern, this name matches nothing.
    mkdirSync(`${parent}/[a]/old`, { recursive: true });
    await assert.rejects(
      spark.rangeFrame(1).selectExpr("1 / id as id").write.mode("overwrite").parquet(`${parent}/[a]`),
      { code: "division-by-zero" },
    );
    assert.deepEqual(readdirSync(`${parent}/[a]`), ["old"]);
  });
  await check("gateway: close() waits for a swap that has begun", async () => {
    let closing: Promise<void> | undefined;
    const spark: Spark = await connectThrough(hosts.address, (request) => {
      if (request.includes('"swap"')) closing = spark.close();
      return true;
    });
    const output = `${hosts.drive}/${newName()}`;
    await tutti.rangeFrame(1).write.parquet(output);
    await spark.rangeFrame(3).write.mode("overwrite").parquet(output);
    await (closing ?? assert.fail("no swap was sent"));
    assert.equal(await tutti.read.parquet(output).count(), 3);
  });
}
