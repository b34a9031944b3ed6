// Runs examples/shop from the tarballs: npm run test:interop -- shop [--only page,apache] [--picture FILE]
// `--picture` waits until the chart is full, and saves the page.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import {
  chooseNames,
  createTally,
  eventually,
  fetchFromMaven,
  freePorts,
  openBrowser,
  quickJavaOptions,
} from "@tutti/testkit";
import { startKafka } from "@tutti/testkit/kafka";
import { apacheClassPath, startApache } from "@tutti/testkit/zookeeper";
import { sparkClassPath, startSpark } from "../../packages/dataset/test/spark/start-spark.ts";
import { Customers } from "./customers.ts";
import { installShop, startShop, streamingInstance, writeLogs } from "./shop-processes.ts";

const { values } = parseArgs({ options: { only: { type: "string" }, picture: { type: "string" } } });
const tally = createTally();
const project = installShop();
/** Functions that stop what a part has started. */
const stops: (() => unknown)[] = [];

async function page(): Promise<void> {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const main = spawn(process.execPath, ["src/main.ts"], {
    cwd: project.folder,
    env: { SHOP_PORT: String(port) },
    stdio: "inherit",
  });
  const ended = once(main, "exit");
  stops.push(() => main.kill() && ended);
  await eventually(async () => assert.ok((await fetch(`${url}/health`)).ok));
  const browser = await openBrowser();
  stops.push(() => browser.close());
  await browser.open(url);
  const bars = `[...document.querySelectorAll("#chart div")].filter((bar) => bar.offsetHeight > 0).length`;
  await tally.check("the chart grows without a reload", async () => {
    await browser.until(`${bars} > 0`, 60_000);
    await browser.until(`${bars} > ${await browser.evaluate<number>(bars)}`, 60_000);
  });
  if (values.picture !== undefined) {
    await browser.until(`${bars} === 24`, 300_000);
    writeFileSync(values.picture, await browser.screenshot({ theme: "light", width: 880, height: 960 }));
  }
  const item = "<i>=1+1</i>";
  await tally.check("the page shows the texts of customers as text", async () => {
    for (const [id, body] of Object.entries({
      "dead-letters": item,
      report: JSON.stringify({ id: "a", item, cents: 150 }),
    })) {
      await fetch(`${url}/orders`, { method: "POST", body });
      await browser.until(`document.getElementById("${id}").textContent.includes("${item}")`, 60_000);
    }
  });
  await tally.check("an order may come in chunks, but must be short and UTF-8", async () => {
    const statusOf = async (part: string | Uint8Array<ArrayBuffer>): Promise<number> =>
      (await fetch(`${url}/orders`, { method: "POST", body: new Blob([part]).stream(), duplex: "half" })).status;
    assert.deepEqual(await Promise.all(["{}", "x".repeat(5000), Uint8Array.of(0xe9)].map(statusOf)), [202, 400, 400]);
  });
  await tally.check("the link leads to a workbook with the report", async () => {
    const response = await fetch(await browser.evaluate<string>(`document.querySelector("a").href`));
    writeFileSync(path.join(project.folder, "report.xlsx"), await response.bytes());
    const query = `select orders, revenue from 'report.xlsx' where item = '${item}'`;
    assert.equal(project.run(["npx", "tutti-sql", "--format", "csv", query]), "orders,revenue\n1,1.5\n");
  });
  await tally.check("the page says when its instance has stopped", async () => {
    main.kill();
    await browser.until(`document.getElementById("status").textContent.includes("does not respond")`, 60_000);
    assert.deepEqual(await ended, [0, null]);
  });
}

async function apache(): Promise<void> {
  const zookeeper = await startApache(apacheClassPath(), 2000);
  stops.push(() => zookeeper.close());
  const kafka = await startKafka(1);
  stops.push(kafka.stop);
  const delta = fetchFromMaven("delta-spark-4.0.0", [
    { group: "io.delta", name: "delta-spark_2.13", version: "4.0.0" },
  ]);
  const settings = {
    "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.databricks.delta.snapshotPartitions": "1",
  };
  const spark = await startSpark(settings, quickJavaOptions, {
    classPath: [sparkClassPath(), delta.classPath].join(path.delimiter),
  });
  stops.push(spark.stop);
  const env = {
    ZOOKEEPER: `127.0.0.1:${zookeeper.address.port}`,
    KAFKA_BROKERS: kafka.servers,
    SPARK_REMOTE: spark.address,
  };
  const shop = await startShop(project, { directories: ["1", "2", "3"], env });
  stops.push(() => writeLogs(shop), ...shop.instances.map((instance) => () => instance.stop("SIGKILL")));
  for (const instance of shop.instances) await instance.untilHealthy();
  const customers = new Customers(shop, 1);
  await eventually(
    () => assert.match(shop.instances.flatMap(({ log }) => log).join(), /ran report.sql on Spark/),
    300_000,
  );
  const leader = await streamingInstance(shop);
  await leader.stop("SIGKILL");
  await streamingInstance({ instances: shop.instances.filter((one) => one !== leader) });
  leader.start();
  await tally.check("each order is in the table and in Spark's report once, after a takeover", async () =>
    console.log(`${await customers.settle()} orders`),
  );
  await tally.check("an instance with another lake does not start", async () => {
    const own = { ...env, SHOP_ID: "4", SHOP_PORT: String((await freePorts(1))[0]), SHOP_LAKE: "other" };
    const { stderr } = spawnSync(process.execPath, ["src/service.ts"], {
      cwd: project.folder,
      env: own,
      timeout: 120_000,
    });
    assert.match(String(stderr), /Error: all instances must share SHOP_LAKE/);
  });
  await tally.check("Kafka has the orders", () => assert.ok(kafka.valuesIn(/orders/).length > 0));
}

const parts: Readonly<Record<string, () => Promise<void>>> = { page, apache };
for (const name of chooseNames(Object.keys(parts), values.only)) {
  await tally.check(name, () => parts[name]?.());
  for (const stop of stops.splice(0).reverse()) await stop();
}
process.exit(tally.finish());
