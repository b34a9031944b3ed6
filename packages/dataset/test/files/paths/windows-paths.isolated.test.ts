import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { entryName, locate, plainName } from "../../../src/files/location.ts";
import { pathIn } from "../../../src/files/with-listing.ts";

vi.mock("node:path", async () => await import("node:path/win32"));

const { platform } = process;
beforeAll(() => void Object.defineProperty(process, "platform", { value: "win32" }));
afterAll(() => void Object.defineProperty(process, "platform", { value: platform }));

test("names in remote stores keep their slashes on Windows", () => {
  expect(entryName("s3://bucket/output", "part-00000")).toBe("s3://bucket/output/part-00000");
  expect(pathIn(locate("hdfs://cluster/logs"), "day=1/a.csv")).toBe("/cluster/logs/day=1/a.csv");
});

test("local names keep their drive or network share on Windows", () => {
  expect(entryName("C:\\data\\output", "..")).toBe("C:\\data");
  expect(entryName("//server/share/data", "a.csv")).toBe("\\\\server\\share\\data\\a.csv");
});

test("a file URL with a drive letter names a path on that drive", () => {
  expect(plainName("file:///C:/data/a.csv")).toBe("C:/data/a.csv");
  expect(entryName("file:/C:/data", "a.csv")).toBe("file:///C:/data/a.csv");
});
