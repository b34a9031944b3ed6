import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import path from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { writeFolder } from "../shipping/project/write-folder.ts";
import { startLocalCluster } from "./local-cluster.ts";

const secret = "the secret that the programs of this test share";

/** Returns a program that prints the result of `body`. `read` returns the setting that a call and a job see. */
function programOf(head: string, body: string): string {
  return `import { execFileSync } from "node:child_process";
    import { connectCluster } from "@tutti/runtime/cluster";
    import { money } from "money";
    ${head}
    const options = { secret: Buffer.from("${secret}"), sessionTimeoutMs: 30_000, masterWaitMs: 600_000 };
    const driver = await connectCluster(process.argv[2], options);
    const module = { specifier: "tasks", url: import.meta.resolve("tasks") };
    const stage = { id: 0, name: "read", partitionCount: 1, inputs: [], module, exportName: "task", args: undefined };
    const digits = () => money.digits;
    const read = async () => {
      const { partitions } = await driver.run({ name: "read", stages: [{ ...stage, closures: [digits] }] });
      return [partitions[0][0], await driver.submit(digits)];
    };
    console.log(JSON.stringify(${body}));
    await driver.close();`;
}

/** Starts a cluster with one thread, and runs `main.js` of a project on it. */
async function runOnCluster(files: Readonly<Record<string, string>>): Promise<unknown> {
  const security = { secret: Buffer.from(secret) };
  const { coord, close } = await startLocalCluster({ workerCount: 1, master: security, worker: security });
  onTestFinished(close);
  const cwd = writeFolder({
    ...files,
    "package.json": '{ "type": "module" }',
    "node_modules/@tutti/runtime": { link: path.join(import.meta.dirname, "../..") },
    "node_modules/money/index.js": "exports.money = { digits: 1, set(digits) { this.digits = digits; } };",
    "node_modules/tasks/index.js": "exports.task = ({ closures: [fn] }) => ({ slices: [[fn()]], rowCount: 1 });",
  });
  const args = ["--conditions=@tutti/source", "main.js", coord];
  return JSON.parse((await promisify(execFile)(process.execPath, args, { cwd })).stdout);
}

test("the settings that one program gives a package do not reach another program on the same worker", async () => {
  const runOther = 'JSON.parse(execFileSync(process.execPath, [...process.execArgv, "other.js", process.argv[2]]))';
  const result = await runOnCluster({
    "main.js": programOf("money.set(5);", `[await read(), ${runOther}, await read()]`),
    "other.js": programOf("", "await read()"),
  });
  expect(result).toEqual([
    [5, 5],
    [1, 1],
    [5, 5],
  ]);
});

test("the settings of a package do not reach a program that imports it only within its function", async () => {
  const runOther = 'JSON.parse(execFileSync(process.execPath, [...process.execArgv, "other.js", process.argv[2]]))';
  const result = await runOnCluster({
    "main.js": programOf("money.set(5);", `[await read(), ${runOther}]`),
    "other.js": programOf("", 'await driver.submit(async () => (await import("money")).money.digits)'),
  });
  expect(result).toEqual([[5, 5], 1]);
});

test("a worker closes the connection in a lazy variable after its program has ended", async () => {
  let closedCount = 0;
  const server = createServer((socket) => socket.resume().on("close", () => (closedCount += 1)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const head = `import { once } from "node:events";
    import { connect } from "node:net";
    let socket;
    const open = async () => {
      socket ??= connect(${(server.address() as AddressInfo).port}, "127.0.0.1");
      await once(socket, "connect");
      return "open";
    };`;
  expect(await runOnCluster({ "main.js": programOf(head, "await driver.submit(open)") })).toBe("open");
  await expect.poll(() => closedCount).toBe(1);
});
