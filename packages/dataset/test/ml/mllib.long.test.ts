import { afterAll, test } from "vitest";
import { createContext } from "../../src/index.ts";
import answers from "./mllib/answers.json" with { type: "json" };
import { checkCase, mllibCases } from "./mllib/cases.ts";

const tutti = createContext();
afterAll(() => tutti.close());

test.each(mllibCases.map((one) => [one.code, one] as const))("the result is that of MLlib: %s", (code, one) =>
  checkCase(tutti, one, (answers as Record<string, unknown>)[code]),
);
