// Runs each writer of files in each kind of place, under strace: `npm run test:stress -- publishing`. Needs Linux.
// The temporary directory ignores case in all of them. Then it runs each reader at each point at which a writer can be killed.
//   --sample      a few writers in each place, and every third kill point of some
//   --only TEXT   the checks whose names contain the text, such as "Delta on an ordinary disk" or "killed append"
import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseArgs } from "node:util";
import { createTally } from "@tutti/testkit";
import { judgeTrace, tracedCalls } from "./judge-trace.ts";

const { sample, only } = parseArgs({
  options: { sample: { type: "boolean", default: false }, only: { type: "string", default: "" } },
}).values;
const folder = realpathSync(mkdtempSync(`${tmpdir()}/tutti-publishing-`));
process.on("exit", () => rmSync(folder, { recursive: true }));
for (const name of ["folded/tmp", "traced"]) mkdirSync(`${folder}/${name}`, { recursive: true });
execFileSync("cc", ["-shared", "-fPIC", "-o", `${folder}/volumes.so`, `${import.meta.dirname}/volumes.c`, "-ldl"]);

// Outside of a namespace, root may write to read-only directories.
const asUser = process.getuid?.() === 0 ? ["unshare", "--user"] : [];
const node = [process.execPath, "--conditions=@tutti/source"];
const command = [
  ["-f", "--seccomp-bpf", "-y", "-s0", "-e", `trace=${tracedCalls}`, "-o", "trace"],
  asUser,
  ["env", `LD_PRELOAD=${folder}/volumes.so`, `TMPDIR=${folder}/folded/tmp`, "UV_USE_IO_URING=0"],
  [...node, `${import.meta.dirname}/run-contract.ts`, sample ? "sample" : only],
];
const tally = createTally();
for (const [program = "", ...args] of [
  ["strace", ...command.flat()],
  [...asUser, ...node, "--no-warnings", `${import.meta.dirname}/run-kills.ts`, sample ? "sample" : only],
]) {
  const output = execFileSync(program, args, { cwd: folder, encoding: "utf8" });
  for (const [name, problem] of JSON.parse(output) as [string, string | null][])
    tally.record(name, problem ?? undefined);
}

const trace = readFileSync(`${folder}/trace`, "utf8");
const { acknowledgedCount, late, unordered } = judgeTrace(trace, `${folder}/traced`);
if (only === "" || acknowledgedCount > 0) {
  await tally.check("files and directories are synced before a write resolves", () => assert.deepEqual(late, []));
  await tally.check("new files are synced before their commit, and the commit before old files are removed", () =>
    assert.deepEqual(unordered, []),
  );
  await tally.check("the same trace without its syncs fails both checks", () => {
    const planted = judgeTrace(trace.replaceAll("fsync(", "fstat("), `${folder}/traced`);
    assert.ok(planted.late.length > 0 && planted.unordered.length > 0);
  });
}
process.exit(tally.finish());
