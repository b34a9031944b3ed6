import ts from "typescript";
import { expect, test } from "vitest";
import { unreadableSignatures } from "../docs/reference/unreadable-signatures.ts";
import { documentationFaults } from "../docs/documentation-faults.ts";
import { errorCodesIn } from "../docs/error-codes.ts";

function faultsOf(text: string, file: string = "/packages/topics/src/sample.ts"): string[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.ESNext, true);
  const options = { noLib: true, types: [] };
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => source };
  const checker = ts.createProgram([file], options, host).getTypeChecker();
  const exports = checker.getExportsOfModule(checker.getSymbolAtLocation(source) as ts.Symbol);
  return exports.flatMap((one) => documentationFaults(checker, one)).map(({ name, lacks }) => `${name}: ${lacks}`);
}

test("an own or inherited member without a comment is a fault, unless it is internal", () => {
  const faults = faultsOf(`
    interface Base { inherited: number }
    /** Options. */
    export interface Options extends Base {
      own: number;
      /** @internal */
      hidden: number;
    }`);
  expect(faults).toEqual(["Options.own: a description", "Options.inherited: a description"]);
});

test("an internal export of a public entry is a fault", () => {
  const faults = faultsOf(`
    /** @internal */
    export interface Hidden { field: number }`);
  expect(faults).toEqual(["Hidden: its place in the entry /internal"]);
});

test("a member of a core interface needs its parameters, its errors and an example", () => {
  const faults = faultsOf(`
    /** A topic. */
    export interface Topic {
      /** Sends. */
      send(record: string): Promise<void>;
    }`);
  expect(faults).toEqual(["Topic.send: @param record", "Topic.send: @throws", "Topic.send: @example"]);
});

test("a column function needs its name in Spark", () => {
  const text = "/** Rounds. */ export function round(): void {}";
  expect(faultsOf(text, "/packages/dataset/src/frame/functions/sample.ts")).toEqual(["round: @spark"]);
});

test("an error code has the cause and the remedy of its item, and none without one", () => {
  const text = `/**
 * - \`busy\`: Too many calls
 *   wait. Remedy: Try again.
 * - \`gone\`: It was deleted.
 */
export type SampleErrorCode = "busy" | "gone" | "new";`;
  expect(errorCodesIn(text)).toEqual([
    { code: "busy", cause: "Too many calls wait.", remedy: "Try again." },
    { code: "gone", cause: "It was deleted.", remedy: "" },
    { code: "new", cause: "", remedy: "" },
  ]);
});

test("a page is unreadable if a signature has an unnamed parameter, many type parameters or a great length", () => {
  const faultsIn = (code: string): string[] => unreadableSignatures(`### join\n\n\`\`\`ts\n${code}\n\`\`\`\n`);
  expect(faultsIn("join<K>(other: Rdd<K>): Rdd<K>")).toEqual([]);
  expect(faultsIn("join(__namedParameters: Options): void")).toHaveLength(1);
  expect(faultsIn("join<A, B, C, D, E, F>(): void")).toHaveLength(1);
  expect(faultsIn(`join(\n${"  other: Rdd,\n".repeat(40)}): void`)).toHaveLength(1);
});
