import { inspect } from "node:util";
import { broadcast } from "@tutti/runtime";
import { expect, onTestFinished, test } from "vitest";
import { createContext, DatasetError } from "../../src/index.ts";

async function failureOf(thrown: () => Error): Promise<DatasetError> {
  const tutti = createContext();
  onTestFinished(() => tutti.close());
  const failing = tutti.parallelize([1]).map(() => {
    throw thrown();
  });
  return (await failing.collect().catch((error: unknown) => error)) as DatasetError;
}

test("the plain message lacks only the code, and a log shows it once", () => {
  const error = new DatasetError("not-found", "[draft] sales.csv is missing");
  expect(error.message).toBe("[not-found] [draft] sales.csv is missing");
  expect(error.plainMessage).toBe("[draft] sales.csv is missing");
  expect(inspect(error).match(/is missing/g)).toHaveLength(1);
});

test("a failed job keeps the user's words in brackets", async () => {
  const { plainMessage } = await failureOf(() =>
    Object.assign(new Error("[billing] rows[index] is empty"), { code: "billing" }),
  );
  expect(plainMessage).toContain("[billing] rows[index] is empty");
});

test("a failed job names the code of its cause once", async () => {
  const { message } = await failureOf(() => new DatasetError("invalid-value", "too small"));
  expect(message).toMatch(/^\[invalid-value\] [^[]*too small/);
});

test("an error of another copy of the runtime keeps its code", async () => {
  const url = new URL("../../../runtime/src/runtime-error.ts?copy", import.meta.url).href;
  const copy = (await import(url)) as Pick<typeof import("@tutti/runtime"), "RuntimeError">;
  expect(DatasetError.from(new copy.RuntimeError("timeout", "too slow")).code).toBe("timeout");
});

test("a broadcast that this copy of the runtime does not know fails with the cause and the remedy", async () => {
  await using tutti = createContext();
  const names = broadcast(["a"]);
  // Release 0.1.5 does not register its broadcasts here.
  (Reflect.get(globalThis, Symbol.for("tutti.broadcasts")) as WeakMap<object, unknown>).delete(names);
  const named = tutti.parallelize([0]).map((at) => names.value[at]);
  await expect(named.collect()).rejects.toThrow(/another copy of @tutti\/runtime.*install the same version/);
});
