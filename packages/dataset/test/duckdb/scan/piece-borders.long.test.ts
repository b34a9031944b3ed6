import { writeFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { col, createContext } from "../../../src/index.ts";

/** Writes a file whose last lines, `tail`, begin at a position. Returns its path and the number of lines before. */
async function fileWith(name: string, { end, at, tail }: { end: string; at: number; tail: string }) {
  const count = Math.floor(at / 10_000) - 1;
  const head = ("x".repeat(10_000 - end.length) + end).repeat(count).padEnd(at, "x");
  const file = path.join(scratchFolder(), name);
  await writeFile(file, name.endsWith(".gz") ? gzipSync(head + tail, { level: 1 }) : head + tail);
  return { file, count: count + 1 };
}

test.each(["a.txt", "a.txt.gz"])("%s may have an empty line with CRLF at the end of a buffer", async (name) => {
  const { file, count } = await fileWith(name, { end: "\r\n", at: 31_999_999, tail: "\r\n\r\nlast\r\n" });
  for (const format of ["text", "csv"]) {
    await using tutti = createContext();
    const frame = format === "text" ? tutti.read.text(file) : tutti.read.csv(file, { header: false });
    expect(await frame.count()).toBe(count + 2);
  }
});

test.each(["a.txt", "a.txt.gz"])("the only CRLF of %s may follow the first LF of a piece", async (name) => {
  const { file, count } = await fileWith(name, { end: "\n", at: 8_000_020, tail: "\n\r\nlast\n" });
  await using first = createContext();
  const short = first.read.text(file).filter(col("value").startsWith("x").not());
  expect(await short.limit(2).collect()).toEqual([{ value: "" }, { value: "last" }]);
  await using second = createContext();
  expect(await second.read.text(file).count()).toBe(count + 2);
});

test("a line of a text file may contain U+10FFFF", async () => {
  const { file, count } = await fileWith("a.txt", { end: "\n", at: 100_000, tail: "\na\u{10ffff}b\n" });
  await using tutti = createContext();
  expect(await tutti.read.text(file).count()).toBe(count + 1);
});

test("a query on a file whose line ends change can be profiled", async () => {
  const { file } = await fileWith("a.txt", { end: "\n", at: 100_000, tail: "\na\r\nb\n" });
  await using tutti = createContext();
  expect(await tutti.read.text(file).explain({ analyze: true })).toContain("in the driver");
});
