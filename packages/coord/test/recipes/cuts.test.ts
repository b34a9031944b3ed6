import { expect, test } from "vitest";
import { callRows } from "./call-rows.ts";
import { openPlace, testCuts } from "./cuts.ts";

// The long tests have each ending, but do not run on other kinds of servers.
testCuts({ loss: "lost response", isProtected: true, isSample: process.env["TUTTI_TARGET"] === undefined });

/** Returns the names of an object's functions, including those of its class. */
function methodsOf(object: object): readonly string[] {
  const prototype = Object.getPrototypeOf(object) as object | null;
  const inherited = prototype === null || prototype === Object.prototype ? [] : Object.getOwnPropertyNames(prototype);
  return [...Object.keys(object), ...inherited].filter(
    (name) => name !== "constructor" && typeof Reflect.get(object, name) === "function",
  );
}

test("each function and each method of the recipes has a row in the table of cuts", async () => {
  const { other } = await openPlace(true);
  for (const [owner, subject] of Object.entries(callRows)) {
    const object = await subject.open({ session: other, other, path: `/shop/${owner}` });
    expect(Object.keys(subject.methods), owner).toEqual(expect.arrayContaining([...methodsOf(object as object)]));
    for (const row of Object.values(subject.methods))
      if (typeof row === "string") expect(["local", ...Object.keys(callRows)]).toContain(row);
  }
});
