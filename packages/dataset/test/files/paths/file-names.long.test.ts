import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { struct, t } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";

const { tutti, directory } = await openWithFolder();

async function put(name: string, text: string): Promise<string> {
  const file = path.join(directory, name);
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, text);
  return file;
}

test("a name that exists is that name, whatever characters it has", async () => {
  for (const name of ["a[1]", "export (1)", "c++", "me@home", "{x,y}", "what?", "100%", "it's"]) {
    const file = await put(`names ${name}/${name}.csv`, `id,name\n1,"${name}"\n`);
    await put(`names ${name}/_hidden.csv`, "x\n");
    const folder = path.dirname(file);
    for (const read of [file, folder, path.join(folder, "*.csv")]) {
      expect(await tutti.read.csv(read).collect()).toEqual([{ id: 1n, name }]);
      expect(await tutti.textFile(read).count()).toBe(2);
      expect(await tutti.read.text(read).count()).toBe(2);
    }
  }
  await put("both/a1.csv", "id\n1\n");
  const second = await put("both/a[1].csv", "id\n2\n");
  expect(await tutti.read.csv(second).collect()).toEqual([{ id: 2n }]);
  expect(await tutti.read.csv(path.dirname(second)).collect()).toEqual([{ id: 1n }, { id: 2n }]);
});

test("directories name=value are columns only below the path that was named", async () => {
  await put("year=2024/month=01/a.csv", "id\n1\n");
  await put("year=2024/month=02/a.csv", "id\n2\n");
  const read = (name: string) => tutti.read.csv(path.join(directory, name));
  expect(await read("year=2024/month=01").collect()).toEqual([{ id: 1n }]);
  expect(await read("year=2024").collect()).toEqual([
    { id: 1n, month: "01" },
    { id: 2n, month: "02" },
  ]);
  expect(await read("year=*/month=02/*.csv").collect()).toEqual([{ id: 2n, year: 2024n, month: "02" }]);
});

test("an empty text and NULL have one directory, which Spark reads as NULL", async () => {
  const output = path.join(directory, "parts");
  const Row = struct({ id: t.int, kind: t.string.nullable() });
  const rows = [
    { id: 1, kind: "" },
    { id: 2, kind: null },
    { id: 3, kind: "a/b" },
  ];
  await tutti.createDataFrame(rows, Row).write.partitionBy("kind").csv(output);
  expect(await tutti.read.csv(output).orderBy("id").collect()).toEqual([
    { id: 1n, kind: null },
    { id: 2n, kind: null },
    { id: 3n, kind: "a/b" },
  ]);
});
