import { writeFile } from "node:fs/promises";
import path from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { releaseFiles } from "../../../src/duckdb/scan/release-files.ts";
import { connectEngine } from "../../../src/duckdb/connection/engine-instance.ts";
import { createScanFinder } from "../../../src/duckdb/scan/scan-finder.ts";
import { createTextCopies } from "../../../src/duckdb/scan/text-copies.ts";
import { createRemoteCopies } from "../../../src/files/remote-copies.ts";
import type { ScanNode } from "../../../src/plan/plan-node.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { directory } = await openWithFolder();

test("a file can be read again, whenever another query has released its copy", async () => {
  const name = path.join(directory, "marked.json");
  await writeFile(name, '\ufeff{"a":1}\n');
  const scan = { kind: "scan", format: "json", paths: [name], options: {} } as unknown as ScanNode;
  const tools = { copies: createTextCopies(), remoteCopies: createRemoteCopies() };
  const scans = createScanFinder(tools);
  const engine = await connectEngine();
  for (let turnCount = 0, isFound = false; !isFound; turnCount += 1) {
    const other = await connectEngine();
    const finding = scans.find(scan, other).then(() => true);
    for (let turn = 0; turn < turnCount; turn += 1) isFound = await Promise.race([finding, nextTurn(false)]);
    await releaseFiles([name], { ...tools, scans, connections: new Set([other]) });
    await finding;
    await other.close();
    const { files, relationOf, fetch } = await scans.find(scan, engine);
    await fetch?.([], { engine });
    await engine.rows("SELECT 1");
    expect(await engine.rows(`SELECT a FROM ${relationOf(files)}`)).toEqual([["1"]]);
    await releaseFiles([name], { ...tools, scans, connections: new Set() });
  }
  await engine.close();
  await tools.copies.close();
});
