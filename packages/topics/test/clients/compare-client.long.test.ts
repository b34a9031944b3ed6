import { createTally } from "@tutti/testkit";
import { expect, test } from "vitest";
import { compareClient } from "./compare-client.ts";

/** Compares a client that is this program, and returns the printed lines. Its first argument is "ours" or "apache". */
async function compare(program: string): Promise<string> {
  const lines: string[] = [];
  const tally = createTally((line) => lines.push(line));
  const client = { name: "client", command: process.execPath, args: ["-e", program] };
  await compareClient(client, { ours: "ours", apache: "apache", tally });
  tally.finish();
  return lines.join("\n");
}

test("a client with equal results passes", async () => {
  expect(await compare(`console.log("sent: 3")`)).toBe("2 passed, 0 failed");
});

test("a client that crashes with both servers fails, and its error is shown", async () => {
  expect(await compare(`throw new Error("no such module")`)).toMatch(/no such module[^]*\n0 passed, 2 failed$/);
  expect(await compare(`console.log("sent: 3"); process.exitCode = 1`)).toMatch(/\n1 passed, 2 failed$/);
});

test("a client that prints no result fails", async () => {
  expect(await compare("0")).toMatch(/after 0 results[^]*\n0 passed, 2 failed$/);
});

test("a different result fails", async () => {
  expect(await compare(`console.log("server: " + process.argv[1])`)).toMatch(/server: apache\n1 passed, 1 failed$/);
});
