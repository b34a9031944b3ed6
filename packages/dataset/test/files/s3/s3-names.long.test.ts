import { expect, test } from "vitest";
import { struct, t } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import { stubS3 } from "./stub-s3.ts";

const { tutti, directory } = await openWithFolder();
const store = await stubS3(directory);
const typed = tutti.read.schema(struct({ id: t.long }));

test.each([[[]], [["in/"]], [["in"]], [["in", "in/", "in/day=1", "in/day=1_$folder$", "in/day=1/"]]])(
  "a directory has the same rows with and without a slash, whichever objects mark it: %j",
  async (markers) => {
    for (const marker of markers) store.put(`lake/${marker}`, "");
    store.put("lake/in/day=1/a.csv", "id\n1\n2\n");
    for (const name of [
      "s3://lake/in",
      "s3://lake/in/",
      "s3://lake/in//",
      "s3a://lake/in/",
      "s3://lake/in/*/*.csv",
      "s3://lake/in/day=*/",
    ]) {
      expect([name, await typed.csv(name).count(), await tutti.textFile(name).count()]).toEqual([name, 2, 3]);
    }
  },
);

test("a slash names the directory if an object has the same name", async () => {
  store.put("lake/in", "id\n1\n");
  store.put("lake/in/a.csv", "id\n1\n2\n");
  expect([await typed.csv("s3://lake/in").count(), await typed.csv("s3://lake/in/").count()]).toEqual([1, 2]);
});

test("every save mode treats a name with a slash as the same output", async () => {
  const write = (count: number) => tutti.rangeFrame(count).write;
  await write(1).csv("s3://lake/out/");
  expect([...store.objects.keys()].sort()).toEqual(["lake/out/_SUCCESS", "lake/out/part-00000.csv"]);
  await expect(write(2).csv("s3://lake/out/")).rejects.toMatchObject({ code: "output-exists" });
  await write(3).mode("overwrite").csv("s3a://lake/out/");
  await write(4).mode("append").csv("s3://lake/out/");
  await write(5).mode("ignore").csv("s3://lake/out/");
  expect(await typed.csv("s3://lake/out").count()).toBe(7);
  await tutti.range(0, 2).saveAsTextFile("s3://lake/lines/");
  expect(await tutti.textFile("s3://lake/lines").count()).toBe(2);
  await expect(write(1).csv("s3://lake/")).rejects.toThrow("is a bucket");
  await expect(write(1).csv("s3://lake/one/", { singleFile: true })).rejects.toThrow("must not end with a slash");
});

test("a bucket that is named data is not taken for a part of a table", async () => {
  await tutti.rangeFrame(2).write.parquet("s3://data/day=1");
  expect(await tutti.read.parquet("s3://data").count()).toBe(2);
});

test("file:/ with a single slash is a local path, as Hadoop prints it", async () => {
  await tutti.rangeFrame(2).write.csv(`file:${directory}/out`);
  expect(await typed.csv(`${directory}/out`).count()).toBe(2);
  expect(await tutti.textFile(`file:${directory}/out/*.csv`).count()).toBe(3);
  await expect(typed.csv("ftp://lake/in").count()).rejects.toThrow(/\[invalid-argument\].*s3:\/\//);
});
