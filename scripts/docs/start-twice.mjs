// Starts two copies of a program that prints while it holds a lock or leads: node start-twice.mjs PROGRAM LINE
// Each copy stands still in `console.log`, until both have a node below LINE or both print.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@tutti/coord";

const [program, line] = process.argv.slice(2);
const standStill = `import { readSync, writeSync } from "node:fs";
console.log = (...values) => (writeSync(1, values.join(" ")), readSync(0, Buffer.alloc(1)));`;
const args = [...process.execArgv, `--import=data:text/javascript,${encodeURIComponent(standStill)}`, program];
const copies = [1, 2].map(() => spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] }));
const ends = copies.map((copy) => once(copy, "close"));
const printed = [];
for (const copy of copies) copy.stdout.on("data", (chunk) => printed.push(String(chunk)));

const session = await connect({ directory: ".tutti" });
const waiting = async () => (await session.children(line).catch(() => [])).length;
while (printed.length < 2 && (printed.length === 0 || (await waiting()) < 2)) await sleep(20);
const insideCount = printed.length;
for (const copy of copies) copy.stdin.end();
await session.close();
assert.deepEqual((await Promise.all(ends)).flat(), [0, null, 0, null]);
assert.equal(insideCount, 1, "both copies were inside at once");
assert.equal(printed.length, 2, "each copy had its turn");
if (line.endsWith("/leader")) assert.notEqual(printed[0], printed[1], "a tick ran twice");
