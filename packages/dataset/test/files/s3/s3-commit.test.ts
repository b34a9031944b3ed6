import { expect, test } from "vitest";
import { openWithFolder } from "../../open-with-folder.ts";
import { stubS3 } from "./stub-s3.ts";

const { tutti, directory } = await openWithFolder();
await stubS3(directory);

test("jobs that append to an output at once wait for each other", async () => {
  await Promise.all([1, 2, 3].map((count) => tutti.rangeFrame(count).write.mode("append").csv("s3://lake/out")));
  expect(await tutti.read.csv("s3://lake/out").count()).toBe(6);
});
