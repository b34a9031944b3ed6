import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { apacheClassPath, startApacheEnsemble } from "@tutti/testkit/zookeeper";

const example = path.resolve(import.meta.dirname, "../../../../examples/streams-on-zookeeper");
const classPath = apacheClassPath();

/** `npm run examples` runs the same programs on an ensemble of Tutti. */
test.skipIf(classPath === undefined)("the programs of streams on ZooKeeper run on Apache ZooKeeper", async () => {
  const servers = await startApacheEnsemble(classPath ?? "", 100);
  try {
    const address = `${servers.address.host}:${servers.address.port}`;
    const args = ["--conditions=@tutti/source", "src/main.ts", address];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: example });
    expect(stdout).toBe(await readFile(path.join(example, "expected.txt"), "utf8"));
  } finally {
    await servers.close();
  }
});
