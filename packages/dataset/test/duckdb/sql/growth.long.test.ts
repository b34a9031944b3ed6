import { scaledSample } from "@tutti/testkit";
import { describe, expect, it } from "vitest";
import { DatasetError } from "../../../src/index.ts";
import { openWithFolder } from "../../open-with-folder.ts";
import type { FunctionEntry } from "../../../src/plan/functions/function-entry.ts";
import { functionNames, functionOf } from "../../../src/plan/functions/registry.ts";
import { columnNames, formsOf } from "../../conformance/boundaries/generate-cases.ts";
import { specialForms } from "../../conformance/boundaries/special-forms.ts";
import { planBytesOf, sqlOf } from "./engine-plan.ts";
import { columnLoops, methodLoops, startOf, upTo } from "./loops.ts";
import { inputOf, nested, nestings, type Nesting } from "./nested-calls.ts";

const { tutti } = await openWithFolder({ sqlDialect: "spark" });

/** The first form of each argument of each function. */
const calls: readonly Nesting[] = [
  ...Map.groupBy(nestings(), ({ name, column }) => `${name} ${column}`).values(),
].flatMap((forms) => forms.slice(0, 1));

describe("a function that is nested twelve times", () => {
  /** Returns the SQL at depths of 6 and 12. undefined: the argument must be a constant, or of another type. */
  async function nestedSql(one: Nesting): Promise<readonly string[] | undefined> {
    const backs = [(inner: string) => inner, (inner: string) => `if(${inner} is null, ${one.column}, ${one.column})`];
    for (const back of backs) {
      try {
        const queries = [6, 12].map((depth) =>
          tutti.sparkSql(`select ${nested(one, depth, back)} as v from (${inputOf(one)})`),
        );
        return await Promise.all(queries.map(sqlOf));
      } catch (thrown) {
        if (!(thrown instanceof DatasetError) || /expand|deeply/.test(thrown.message)) throw thrown;
      }
    }
    return undefined;
  }

  it("has SQL and a plan that grow with the depth", { timeout: 240_000 }, async () => {
    const planned = new Set(scaledSample(calls, { stride: 10 }));
    const large: string[] = [];
    let count = 0;
    for (const one of calls) {
      const [half, whole] = (await nestedSql(one)) ?? [];
      // The engine requires a constant scale.
      if (half === undefined || whole === undefined || one.call === "bround(a, $x)") continue;
      count += 1;
      if (whole.length > 3 * half.length + 4000) large.push(`SQL of ${one.call}: ${whole.length}`);
      if (!planned.has(one)) continue;
      const [halfBytes = 0, bytes = 0] = await Promise.all(
        [half, whole].map((sql) => planBytesOf(sql, { isOptimized: false })),
      );
      // Types can grow with the depth, too, and each node has its type.
      if (bytes > 8 * halfBytes + 500_000) large.push(`plan of ${one.call}: ${halfBytes}, ${bytes}`);
    }
    expect(large).toEqual([]);
    expect(count).toBeGreaterThan(450);
  });
});

describe("a long argument", () => {
  it("is skipped for the rows in which a short one is", { timeout: 240_000 }, async () => {
    const outcomeOf = async ({ call, column, args }: Nesting, nullAt: number, padding: string): Promise<unknown> => {
      const failing = `if(length(concat('${padding}', z)) / z > 0, ${column}, ${column})`;
      const fields = args.map((values, index) => `'${columnNames[index]}', ${values.at(index === nullAt ? -1 : 0)}`);
      const input = `select inline(array(named_struct(${fields.join(", ")}, 'z', 0)))`;
      return await tutti.sparkSql(`select ${call.replace("$x", () => failing)} as v from (${input})`).collect();
    };
    const forms = [...new Map(nestings().map((one) => [one.call, one])).values()];
    let skippedCount = 0;
    for (const one of scaledSample(forms, { stride: 5 })) {
      for (const nullAt of [...one.args.keys()].filter((index) => columnNames[index] !== one.column)) {
        const short = await outcomeOf(one, nullAt, "").catch(() => undefined);
        if (short === undefined) continue;
        skippedCount += 1;
        expect(await outcomeOf(one, nullAt, "x".repeat(2000)).catch(String), one.call).toEqual(short);
      }
    }
    expect(skippedCount).toBeGreaterThan(20);
  });
});

describe("a wide pivot", () => {
  it("has the cells of a narrow one for every aggregate", { timeout: 240_000 }, async () => {
    const aggregates = functionNames
      .map((name) => functionOf(name) as FunctionEntry)
      .filter(({ kind }) => kind === "aggregate");
    let count = 0;
    for (const entry of aggregates) {
      const [form = "", ...args] = (specialForms[entry.name] ?? formsOf(entry))[0] ?? [];
      const row = (day: number, at: number): string => `(${[day, ...args.map((values) => values.at(at))].join(", ")})`;
      const names = ["day", ...columnNames.slice(0, args.length).split("")];
      const input = `select * from values ${[row(0, 0), row(0, 1), row(1, -1)].join(", ")} as t(${names.join(", ")})`;
      const call = form.replaceAll(/\$([a-g])\b/g, "$1");
      const cellsOf = async (days: number): Promise<unknown> =>
        await tutti
          .sparkSql(`select \`0\`, \`1\`, \`2\` from (${input}) pivot (${call} for day in (${upTo(days).join(", ")}))`)
          .collect();
      const narrow = await cellsOf(3).catch(() => undefined);
      if (narrow === undefined) continue;
      count += 1;
      expect(await cellsOf(22), call).toEqual(narrow);
    }
    expect(count).toBeGreaterThan(40);
  });
});

describe("a loop", () => {
  it.each(Object.entries({ ...methodLoops, ...columnLoops }))(
    "of %s has SQL and a plan that grow with its rounds",
    async (_, loop) => {
      const [half = "", whole = ""] = await Promise.all(
        [14, 28].map((rounds) => sqlOf(loop(startOf(tutti), rounds, tutti))),
      );
      // Quadratic growth passes.
      expect(whole.length).toBeLessThan(8 * half.length);
      expect(await planBytesOf(whole, { isOptimized: true })).toBeLessThan(12_000_000);
    },
  );
});

it("a chain of operators that is deeper than the engine allows fails with the remedy", async () => {
  let frame = tutti.rangeFrame(9);
  for (let round = 0; round < 300; round += 1) frame = frame.distinct().limit(5);
  await expect(frame.collect()).rejects.toMatchObject({
    code: "invalid-plan",
    message: expect.stringContaining("call cache()") as string,
    cause: { message: expect.stringContaining("Maximum tree depth") as string },
  });
});
