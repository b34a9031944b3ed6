import { readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { ensembleProgram } from "../../../src/cli/ensemble-program.ts";
import { connect } from "../../../src/index.ts";
import { startEnsemble, startServer } from "../../../src/server/index.ts";

async function removeLog(directory: string): Promise<void> {
  for (const name of await readdir(directory)) if (name.startsWith("log-")) await rm(join(directory, name));
}

test("a server without its log fails, and recover continues with its snapshot only on request", async () => {
  const dataDir = scratchFolder();
  {
    await using server = await startServer({ dataDir, snapshotTxns: 5 });
    await using session = await connect(server);
    for (let index = 0; index < 8; index += 1) await session.create(`/n${index}`);
    await expect.poll(() => readdir(dataDir)).toContainEqual(expect.stringMatching(/^snapshot-\w+$/));
  }
  await removeLog(dataDir);
  await expect(startServer({ dataDir })).rejects.toThrow(/storage-damaged.*log-\* are missing.*start empty/);
  const config = join(dataDir, "zoo.cfg");
  await writeFile(config, `dataDir=${dataDir}`);
  const run = (...args: string[]): Promise<boolean> =>
    runEnsembleCommand(ensembleProgram, [...args, "--config", config], () => undefined);
  expect(await run("inspect")).toBe(false);
  await expect(run("recover", "--confirm")).rejects.toThrow("--accept-damage");
  expect(await run("recover", "--confirm", "--accept-damage")).toBe(true);
  await using server = await startServer({ dataDir });
  await using session = await connect(server);
  expect(await session.children("/")).toContain("n0");
});

test("a server does not start empty beside a folder of serve that has only its identity", async () => {
  const dataDir = scratchFolder();
  await (await startServer({ dataDir: join(dataDir, "tutti") })).close();
  await removeLog(join(dataDir, "tutti"));
  await expect(startServer({ dataDir })).rejects.toMatchObject({ code: "storage-damaged" });
});

test.each(["zab", "paxos"] as const)(
  "an embedded ensemble on %s repairs one server, and fails if two are damaged",
  async (protocol) => {
    const dataDir = scratchFolder();
    const warnings: string[] = [];
    const logger = { debug() {}, info() {}, error() {}, warn: (message: string) => void warnings.push(message) };
    const runOnce = async (): Promise<void> => (await startEnsemble({ dataDir, protocol, logger })).close();
    await runOnce();
    await removeLog(join(dataDir, "1"));
    await runOnce();
    expect(warnings.join()).toMatch("damaged: all files log-* are missing");
    for (const id of ["2", "3"]) await removeLog(join(dataDir, id));
    await expect(runOnce()).rejects.toThrow(/storage-damaged.*server 2: .*server 3: /);
  },
);
