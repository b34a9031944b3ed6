import { chmodSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { openWithFolder } from "../open-with-folder.ts";
import { struct, t } from "../../src/index.ts";
import { stream } from "../../src/streaming/index.ts";
import { runOnce } from "../streaming/streams.ts";

const { tutti, directory } = await openWithFolder();
const salaries = tutti.createDataFrame([{ name: "ada", salary: 1.5 }]);
const modeOf = (...parts: readonly string[]): string => (statSync(path.join(...parts)).mode & 0o777).toString(8);
const partsIn = (folder: string): readonly string[] =>
  readdirSync(folder)
    .filter((name) => name.startsWith("part-"))
    .map((name) => path.join(folder, name));

describe.skipIf(process.platform === "win32")("modes", () => {
  test.each(["600", "640", "666"])("an overwrite keeps the mode %s of a file", async (mode) => {
    const file = path.join(directory, `${mode}.csv`);
    writeFileSync(file, "");
    chmodSync(file, mode);
    await salaries.write.mode("overwrite").csv(file, { singleFile: true });
    expect(modeOf(file)).toBe(mode);
  });

  test.each(["static", "dynamic"] as const)("a %s overwrite keeps the modes of a tree", async (kind) => {
    const output = path.join(directory, kind);
    const partition = path.join(output, "name=ada");
    const writer = salaries.write.mode("overwrite").partitionBy("name");
    await writer.parquet(output);
    chmodSync(output, 0o750);
    chmodSync(partition, 0o700);
    for (const part of partsIn(partition)) chmodSync(part, 0o600);
    await writer.parquet(output, { partitionOverwriteMode: kind });
    expect([output, partition, ...partsIn(partition)].map((name) => modeOf(name))).toEqual(["750", "700", "600"]);
  });

  test("the checkpoint of an RDD is private, and a new output follows the umask", async () => {
    const numbers = tutti.parallelize([1]);
    await numbers.checkpoint(path.join(directory, "cut"));
    mkdirSync(path.join(directory, "usual"));
    await numbers.saveAsObjectFile(path.join(directory, "saved"));
    expect([modeOf(directory, "cut"), modeOf(directory, "saved")]).toEqual(["700", modeOf(directory, "usual")]);
  });

  test("the checkpoint of an RDD is private if a URL names its folder", async () => {
    await tutti.parallelize([1]).checkpoint(pathToFileURL(path.join(directory, "by-url")).href);
    expect(modeOf(directory, "by-url")).toBe("700");
  });

  test("the checkpoint of a stream is private", async () => {
    const [input, checkpoint] = [`${directory}/in`, `${directory}/state/query`];
    await salaries.write.json(input);
    await runOnce(
      stream(tutti)
        .schema(struct({ name: t.string }))
        .json(input),
      { checkpoint },
    );
    expect(modeOf(checkpoint)).toBe("700");
  });

  test("the entries of a stream's checkpoint are private in a directory that all users can enter", async () => {
    const [input, checkpoint] = [`${directory}/open-in`, `${directory}/open`];
    await salaries.write.json(input);
    mkdirSync(checkpoint);
    chmodSync(checkpoint, 0o755);
    const names = stream(tutti)
      .schema(struct({ name: t.string }))
      .json(input);
    for (let run = 0; run < 2; run++) await runOnce(names.dropDuplicates(["name"]), { checkpoint });
    const entries = readdirSync(checkpoint);
    expect(entries).toEqual(expect.arrayContaining(["metadata", "offsets"]));
    expect(entries.filter((name) => !modeOf(checkpoint, name).endsWith("00"))).toEqual([]);
    expect(modeOf(checkpoint)).toBe("755");
  });
});
