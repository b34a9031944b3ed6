import { deepStrictEqual, ok } from "node:assert";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { eventually, freePorts } from "@tutti/testkit";
import type { PostgresTrial } from "./postgres-trial.ts";

const root = path.resolve(import.meta.dirname, "../../../..");

/** Runs the programs of the guide "A stream from Kafka to PostgreSQL" as they stand, with a kill in between. */
export async function checkGuide({ url, password, psql, check }: PostgresTrial): Promise<void> {
  const guide = readFileSync(path.join(root, "docs/how-to/kafka-to-postgres.md"), "utf8");
  const cwd = mkdtempSync(path.join(tmpdir(), "tutti-guide-"));
  symlinkSync(path.join(root, "examples/doctest/node_modules"), path.join(cwd, "node_modules"));
  writeFileSync(path.join(cwd, "package.json"), '{ "type": "module" }');
  for (const [, program = "", name = ""] of guide.matchAll(/^```ts no-run\n(\/\/ (\S+)\n.*?)^```/gms))
    writeFileSync(path.join(cwd, name), program);

  const [port = 0] = await freePorts(1);
  const { hostname, port: PGPORT, username, pathname } = new URL(url);
  const database = { PGHOST: hostname, PGPORT, PGUSER: username, PGDATABASE: pathname.slice(1), PGPASSWORD: password };
  const env = { ...process.env, ...database, KAFKA_BROKERS: `127.0.0.1:${port}` };
  const children: ChildProcess[] = [];
  const start = (...args: readonly string[]): ChildProcess => {
    const child = spawn(process.execPath, ["--conditions=@tutti/source", ...args], { cwd, env, stdio: "inherit" });
    children.push(child);
    return child;
  };
  const send = async (): Promise<void> => deepStrictEqual(await once(start("send.ts"), "exit"), [0, null]);
  const printed = [...guide.matchAll(/^ (\w+) \| +(\d+) \| +(\d+)$/gm)];
  const untilTotalsAre = (factor: number): Promise<void> => {
    const rows = printed.map(([, shop, ...numbers]) => [shop, ...numbers.map((one) => Number(one) * factor)].join("|"));
    return eventually(() => deepStrictEqual(psql("select * from totals order by shop"), rows), 120_000);
  };

  await check("the guide's stream from Kafka counts each order once, also after a kill", async () => {
    ok(printed.length > 0, "the guide shows no result");
    start(path.join(root, "packages/topics/src/cli/main.ts"), "serve", "--directory", "data", "--port", String(port));
    await eventually(send, 60_000);
    const killed = start("totals.ts");
    await untilTotalsAre(1);
    killed.kill("SIGKILL");
    await send();
    const stopped = start("totals.ts");
    await untilTotalsAre(2);
    stopped.kill("SIGTERM");
    deepStrictEqual(await once(stopped, "exit"), [0, null]);
    const letters = globSync(`${cwd}/dead-letters/*/*.json`).map((file) => readFileSync(file, "utf8"));
    deepStrictEqual(letters.join("").match(/"record":"not JSON"/g)?.length, 2);
  });
  for (const child of children) child.kill("SIGKILL");
  rmSync(cwd, { recursive: true, maxRetries: 5 });
}
