import { gzipSync, zstdCompressSync } from "node:zlib";
import { scaledSample } from "@tutti/testkit";
import { expect, test } from "vitest";
import { col, length } from "../../src/index.ts";
import { openWithFolder } from "../open-with-folder.ts";

const { tutti } = await openWithFolder();
const packers = { plain: (text: string) => Buffer.from(text), gzip: gzipSync, zstd: zstdCompressSync };

test.each(
  scaledSample(
    [
      ["gzip", "text", 3, "a\nL\n"],
      ["gzip", "csv", 3, "L\na\n"],
      ["zstd", "csv", 3, "a\nL"],
      ["zstd", "text", 33, "L\na\n"],
      ["plain", "csv", 33, "a\nL"],
    ] as const,
    { stride: 2, offset: 1 },
  ),
)("a %s file of %s keeps a line of %i MB in %j", async (name, format, megabytes, lines) => {
  const line = "x".repeat(megabytes * 1_000_000);
  const content = packers[name](`${format === "csv" ? "value\n" : ""}${lines.replace("L", line)}`);
  const frame = tutti.read[format](content) as ReturnType<typeof tutti.read.text>;
  const lengths = (await frame.select(length(col("value")).as("n")).collect()).map(({ n }) => n);
  expect(lengths).toEqual(lines.startsWith("L") ? [line.length, 1] : [1, line.length]);
});

test("a small limit returns the rows before such a line only once", async () => {
  const frame = tutti.read.text(gzipSync(`a\n${"x".repeat(33_000_000)}`)).select(length(col("value")).as("n"));
  expect(await frame.take(5)).toEqual([{ n: 1 }, { n: 33_000_000 }]);
});
