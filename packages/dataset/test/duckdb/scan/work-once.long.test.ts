import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { createPrng } from "@tutti/stdx";
import { describe, expect, it } from "vitest";
import { castOnceBytesMin } from "../../../src/duckdb/scan/csv/cast-once.ts";
import { col, createContext, t, udf, type DataFrame } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();
const prng = createPrng(1);

function fileOf(name: string, content: string | Buffer): string {
  writeFileSync(path.join(directory, name), content);
  return path.join(directory, name);
}

describe("numbers and dates of a large CSV file", () => {
  const parts = ["", "-", "+", " ", "0", "1", "9", "12345678", ".", "e", "E", "_", "x", "/", ":", "inf", "nan"];
  const part = (): string => parts[prng.nextUint32() % parts.length] ?? "";
  const texts = Array.from({ length: 4000 }, (_, index) => Array.from({ length: 1 + (index % 5) }, part).join(""));
  const dayOf = (index: number): string =>
    "2024-02-29".slice(0, index % 11) + part() + "2024-02-29".slice(1 + (index % 11));
  const lines = texts.map((text, index) => `${text},${text},${dayOf(index)}`);
  const csv = (pad: string): string => {
    const rows = lines.map((line) => `${line},${pad}\n`);
    return `a,b,c,pad\n${`1,1.5,2024-01-01,${"p".repeat(200)}\n`.repeat(2700)}${rows.join("")}`;
  };
  const small = fileOf("small.csv", csv("p"));
  const large = fileOf("large.csv", csv("p".repeat(castOnceBytesMin / texts.length)));

  it.each([{}, { types: { a: t.long.nullable(), b: t.double.nullable(), c: t.date.nullable() } }])(
    "are those of a small one, inferred or declared (%#)",
    async (options) => {
      const read = (file: string): DataFrame =>
        tutti.read.csv(file, { ...options, mode: "permissive", skipLastRows: 0 }).drop("pad");
      expect(await read(large).collect()).toEqual(await read(small).collect());
    },
  );
});

describe("a gzip file that a query reads whole", () => {
  const rows = Array.from({ length: 80_000 }, (_, id) => `${id},${prng.nextUint32()}\n`).join("");
  const plain = fileOf("rows.csv", `id,n\n${rows}`);
  const packed = fileOf("rows.csv.gz", gzipSync(`id,n\n${rows}`));

  it("has the rows of the plain file", async () => {
    expect(await tutti.read.csv(packed).collect()).toEqual(await tutti.read.csv(plain).collect());
  });

  it("keeps its rows if the query reads it twice, and then another file", async () => {
    const other = fileOf("other.csv.gz", gzipSync(`id,n\n${rows}-1,2\n`));
    const twice = tutti.read.csv(packed).union(tutti.read.csv(packed, { header: true }));
    expect(await twice.union(tutti.read.csv(other)).filter(col("id").lt(0)).collect()).toHaveLength(1);
  });

  it.each([
    ["row", gzipSync(`id,n\n${rows}1,2,3\n`), /bad-row\.csv\.gz, line 80002/],
    ["value", gzipSync(`id,n\n${rows}x,2\n`), /bad-value\.csv\.gz, line 80002/],
    ["end", readFileSync(packed).subarray(0, -9), /bad-end\.csv\.gz/],
  ])("is named by the error for a bad %s", async (kind, bytes, message) => {
    await expect(tutti.read.csv(fileOf(`bad-${kind}.csv.gz`, bytes)).collect()).rejects.toThrow(message);
  });
});

describe("doubles in a JSON output", () => {
  const bits = new Float64Array(Uint32Array.from({ length: 20_000 }, () => prng.nextUint32()).buffer);
  const finite = [...bits.filter(Number.isFinite), 0, -0, 1, 0.1, 1e21, 5e-324, null];
  const written = async (frame: DataFrame, name: string): Promise<readonly string[]> => {
    const output = path.join(directory, name);
    await frame.write.json(output);
    return readdirSync(output).map((file) => readFileSync(path.join(output, file), "utf8"));
  };

  it.each([0.5, NaN, -Infinity])("are the same from files as from rows, with %s at the end", async (last) => {
    const frame = tutti.createDataFrame([...finite, last].map((amount) => ({ amount })));
    const file = path.join(directory, `in-${last}`);
    await frame.write.parquet(file);
    expect(await written(tutti.read.parquet(file), `a-${last}`)).toEqual(await written(frame, `b-${last}`));
  });

  it("call a function once for each row, also if one is NaN", async () => {
    let callCount = 0;
    const inverse = udf([t.long], t.double, (n) => ((callCount += 1), Number(n) / Number(n)));
    const frame = tutti.read.csv(fileOf("calls.csv", "n\n1\n0\n")).select(inverse(col("n")).as("x"));
    expect((await written(frame, "calls")).join("")).toBe('{"x":1.0}\n{"x":"NaN"}\n');
    expect(callCount).toBe(2);
  });
});

it("infers the columns of a small CSV file without creating a spill directory", async () => {
  const spillDirectory = path.join(directory, "unused");
  await using own = createContext({ spillDirectory });
  await own.read.csv(fileOf("first.csv", "id\n1\n")).collect();
  utimesSync(spillDirectory, 0, 0);
  expect(await own.read.csv(fileOf("second.csv", "id,town\n1,Graz\n")).schema()).toHaveLength(2);
  expect(statSync(spillDirectory).mtimeMs).toBe(0);
});
