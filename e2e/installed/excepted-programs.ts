import assert from "node:assert/strict";
import type { Tally } from "@tutti/testkit";
import { expectedOf, type DocumentProgram } from "../../scripts/docs/document-programs.ts";
import type { ProgramException } from "./exceptions.ts";

/** A tally in which each excepted program must fail at least one of its checks. */
export class ExceptedTally implements Tally {
  readonly #total: Tally;
  readonly #excepted: ReadonlySet<string>;
  /** For each excepted program that was checked, true if it has failed. */
  readonly #hasFailed: Map<string, boolean> = new Map();

  constructor(total: Tally, exceptions: readonly ProgramException[]) {
    this.#total = total;
    this.#excepted = new Set(exceptions.map(({ program }) => program));
  }

  readonly record = (name: string, problem: string | undefined): void => {
    if (!this.#excepted.has(name)) this.#total.record(name, problem);
    else this.#hasFailed.set(name, problem !== undefined || this.#hasFailed.get(name) === true);
  };

  readonly check = async (name: string, run: () => unknown): Promise<void> => {
    if (!this.#excepted.has(name)) return await this.#total.check(name, run);
    try {
      await run();
      this.record(name, undefined);
    } catch (thrown) {
      this.record(name, String(thrown));
    }
  };

  readonly finish = (): 0 | 1 => {
    for (const [name, hasFailed] of this.#hasFailed)
      this.#total.record(name, hasFailed ? undefined : "it passes; remove it from e2e/installed/exceptions.ts");
    return this.#total.finish();
  };
}

/** Adds a copy of each program that has upgrade steps, with all of them applied. */
export function withSteps(
  programs: readonly DocumentProgram[],
  exceptions: readonly ProgramException[],
): readonly DocumentProgram[] {
  return programs.flatMap((program) => {
    const { title } = program;
    const own = exceptions.filter((exception) => exception.program === title);
    const isJoined = !/, example \d+$/.test(title);
    if (own.length === 0 || own.some(({ step }) => step === undefined)) {
      assert.ok(own.length === 0 || !isJoined, `each exception of "${title}" needs a step`);
      return [program];
    }
    let { code, expected } = program;
    for (const [before, after] of own.flatMap(({ step }) => step ?? [])) {
      const isInOutput = expected.some(({ printed }) => printed === before);
      assert.ok(code.includes(before) || isInOutput, `the step of "${title}" replaces ${before}, which it lacks`);
      code = code.replaceAll(before, () => after);
      expected = expected.map((line) => (line.printed === before ? { ...line, printed: after } : line));
    }
    const upgraded = { ...program, title: `${title} after its step`, code };
    return [program, { ...upgraded, expected: isJoined ? expected : expectedOf(code) }];
  });
}
