import { afterAll, expect, test } from "vitest";
import {
  createContext,
  regexpExtract,
  regexpReplace,
  regexpSubstr,
  rlike,
  split,
  struct,
  t,
  type Column,
} from "../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const Line = struct({ text: t.string, pattern: t.string });

/** Returns the value of an expression over rows with these texts. */
async function overTexts(
  texts: readonly (readonly [text: string, pattern?: string])[],
  make: (text: Column<string>, pattern: Column<string>) => Column<unknown>,
): Promise<unknown[]> {
  const lines = tutti.createDataFrame(
    texts.map(([text, pattern = ""]) => ({ text, pattern })),
    Line,
  );
  return (await lines.select((c) => make(c.text, c.pattern).as("value")).collect()).map(({ value }) => value);
}

test("lookahead, lookbehind, references and possessive repetitions work as in Java", async () => {
  const words = [["abcabc"], ["abcd"]] as const;
  expect(await overTexts(words, (text) => rlike(text, String.raw`^(\w+)\1$`))).toEqual([true, false]);
  expect(await overTexts(words, (text) => regexpSubstr(text, "(?<=b)c(?=a)"))).toEqual(["c", null]);
  expect(await overTexts(words, (text) => rlike(text, "[a-c]++c"))).toEqual([false, false]);
  expect(await overTexts(words, (text) => rlike(text, "(?>ab|abc)d"))).toEqual([false, false]);
  expect(await overTexts([["a1b22"]], (text) => regexpReplace(text, "(?<digits>[0-9]+)(?!$)", "<${digits}>"))).toEqual([
    "a<1>b<2>2",
  ]);
  expect(await overTexts([["oneTwoThree"]], (text) => split(text, "(?=[A-Z])"))).toEqual([["one", "Two", "Three"]]);
});

test("a dollar matches before a line break at the end, and a dot matches none", async () => {
  const lines = [["end"], ["end\n"], ["end\r\n"], ["end\n\n"], ["end\nx"]] as const;
  expect(await overTexts(lines, (text) => rlike(text, "d$"))).toEqual([true, true, true, false, false]);
  expect(await overTexts(lines, (text) => regexpExtract(text, "(.*)$"))).toEqual(["end", "end", "end", "", "x"]);
});

test("patterns may come from a column", async () => {
  const pairs = [
    ["aa", String.raw`(a)\1`],
    ["ab", String.raw`(a)\1`],
    ["ab", "b$"],
  ] as const;
  expect(await overTexts(pairs, (text, pattern) => rlike(text, pattern))).toEqual([true, false, true]);
});

test("a pattern that runs away ends with the query's time", async () => {
  const lines = tutti.createDataFrame([{ text: `${"a".repeat(40)}b`, pattern: "" }], Line);
  const slow = lines.filter((c) => rlike(c.text, String.raw`^(a+)+$(?!\n)`));
  await expect(slow.collect({ timeoutMs: 100 })).rejects.toThrow(/\[timeout\]/);
  expect(await lines.count()).toBe(1);
});

test("a pattern without a meaning is refused, and the reason says which part", async () => {
  const one = tutti.rangeFrame(0, 1);
  await expect(one.select(rlike("a", "(a").as("x")).collect()).rejects.toThrow(/\[invalid-argument\].*unclosed group/);
  await expect(one.select(regexpExtract("a", "a", 1).as("x")).collect()).rejects.toThrow(
    /from 0 \(the whole match\) to 0 .*, got 1/,
  );
  await expect(one.select(regexpReplace("a", "a", "$").as("x")).collect()).rejects.toThrow(/\\\$ for a dollar sign/);
});
