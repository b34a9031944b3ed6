import { RuntimeError } from "@tutti/runtime";
import { withDetails } from "@tutti/stdx";
import { expect, test } from "vitest";
import { retryLostOutputs } from "../../../src/base/queries/retry-lost-outputs.ts";

/** Each attempt misses the next key. The attempt after the last one succeeds. */
function missing(keys: string[]): Promise<string> {
  return retryLostOutputs(async () => {
    const key = keys.shift();
    if (key === undefined) return "done";
    throw withDetails(new RuntimeError("kept-lost", `${key} is lost`), { kind: "kept-lost", key });
  });
}

test("work goes on while it finds other lost outputs, and fails when it misses the same ones four times", async () => {
  expect(await missing(["a", "b", "c", "d", "e", "f"])).toBe("done");
  await expect(missing(["a", "a", "b", "a", "a"])).rejects.toMatchObject({ code: "kept-lost" });
});
