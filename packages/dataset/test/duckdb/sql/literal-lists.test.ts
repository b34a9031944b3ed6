import { createPrng, type Prng } from "@tutti/stdx";
import { scaledSeeds } from "@tutti/testkit";
import { afterAll, expect, test } from "vitest";
import { createContext } from "../../../src/index.ts";

const tutti = createContext();
afterAll(() => tutti.close());

const literals: Readonly<Record<string, (number: number, prng: Prng) => string>> = {
  longs: (number) => (number % 2 === 0 ? String(number) : `${9_223_372_036_854_775_807n - BigInt(number)}L`),
  decimals: (number) => (number % 2 === 0 ? `${number}.5` : `${number}.125`),
  doubles: (number) => (number % 2 === 0 ? String(number) : `${number / 7}e-300`),
  dates: (number) => `date'${1900 + number}-02-28'`,
  strings: (number, prng) =>
    `'${["null", '"', "\\\\", "\\'", "\\u0000", "😀", " "][prng.nextBelow(7)]}${number || ""}'`,
};

const cases = scaledSeeds(1).flatMap((seed) => Object.keys(literals).map((kind) => [kind, seed] as const));

test.each(cases)("a long list of %s gives what its short parts give, with seed %i", async (kind, seed) => {
  const prng = createPrng(seed);
  const draw = (count: number): string[] =>
    Array.from({ length: count }, () => literals[kind]!(prng.nextBelow(200), prng));
  const [first, second] = [draw(60).join(), draw(60).join()];
  const from = `from values (${[...draw(20), "null"].join("), (")}) t(x)`;
  const long = tutti.sparkSql(`select array(${first}, null, ${second}) as list, x in (${first}, ${second}) as found,
    x in (${first}, null, ${second}) as unknown ${from}`);
  const short = tutti.sparkSql(`select concat(array(${first}, null), array(${second})) as list,
    x in (${first}) or x in (${second}) as found, x in (${first}, null) or x in (${second}) as unknown ${from}`);
  expect((await long.explain({ sql: true })).split("json_transform").length - 1).toBe(kind === "doubles" ? 1 : 2);
  expect(await long.collect()).toEqual(await short.collect());
});
