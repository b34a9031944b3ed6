import { chmodSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, onTestFinished, test } from "vitest";
import { createFileDisk } from "@tutti/consensus";
import { openTopics } from "../../src/index.ts";

test.skipIf(process.platform === "win32").each([
  ["755", "600", "700"],
  ["775", "600", "700"],
  ["750", "640", "750"],
  ["2775", "640", "750"],
])(
  "in a directory with mode %s, topics and replicas create files with %s and folders with %s",
  async (mode, ...own) => {
    const umask = process.umask(0o022);
    onTestFinished(() => void process.umask(umask));
    const directory = scratchFolder();
    chmodSync(directory, mode);
    const topics = await openTopics({ directory });
    await (await topics.openTopic("orders")).send({ value: "private" });
    await topics.close();
    await (await createFileDisk(directory).open("log.1")).close();
    const modes = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) =>
      (statSync(join(directory, name)).mode & 0o777).toString(8),
    );
    expect(new Set(modes)).toEqual(new Set(own));
    expect((statSync(directory).mode & 0o7777).toString(8)).toBe(mode);
  },
);
