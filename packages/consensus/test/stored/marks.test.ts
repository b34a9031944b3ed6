// The names and contents in this file are stored formats. Never change them.
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { readProtocolMark, writeProtocolMark } from "../../src/history/protocol-mark.ts";
import { createFileDisk } from "../../src/index.ts";
import { openWal } from "../../src/log/wal.ts";

test("the files damage and unused-* of release 0.1.7 count until the member has its vote", async () => {
  const directory = scratchFolder();
  const options = { disk: createFileDisk(directory), node: 1, segmentBytes: 4096 };
  await (await openWal(options)).close();
  await writeFile(join(directory, "damage"), "the header of log-0000000007 is corrupt");
  await writeFile(join(directory, "unused-log-0000000007"), "unreadable");
  const listMarks = async (): Promise<string[]> =>
    (await readdir(directory)).filter((name) => /^(damage|unused-)/.test(name));
  const wal = await openWal(options);
  try {
    expect(wal.report.damage).toBe("the header of log-0000000007 is corrupt");
    expect(await listMarks()).toEqual(expect.arrayContaining(["damage", "unused-log-0000000007"]));
    await wal.persist([{ kind: "epochs", epochs: { accepted: 1, current: 1, voting: true } }]);
    expect(await listMarks()).toEqual([]);
  } finally {
    await wal.close();
  }
});

test("the empty file protocol-paxos of release 0.1.7 means Paxos, and its absence means ZAB", async () => {
  const [stored, written] = [scratchFolder(), scratchFolder()];
  expect(await readProtocolMark(createFileDisk(stored))).toBe("zab");
  await writeFile(join(stored, "protocol-paxos"), "");
  expect(await readProtocolMark(createFileDisk(stored))).toBe("paxos");
  await writeProtocolMark(createFileDisk(written), "paxos");
  expect(await readFile(join(written, "protocol-paxos"), "utf8")).toBe("");
});
