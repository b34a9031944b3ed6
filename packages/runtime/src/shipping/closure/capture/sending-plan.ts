import type { AnyFunction } from "../../../core/job.ts";
import { findOwnConstant, type OwnConstant } from "../../program/own-constants.ts";
import { scriptOfFunction } from "../../program/project-scripts.ts";
import type { Recipe } from "../../program/recipes.ts";
import { factsOfImport, isCopyable, type ImportFacts, type ImportUse } from "../../program/set-data.ts";
import { fileOf } from "../../project/project-paths.ts";
import { lineageOf } from "../graph/prototype-chain.ts";
import type { ImportedValue } from "../modules/module-imports.ts";
import { threadReader } from "./function-reader.ts";
import { findExport, ownExportOf } from "./find-export.ts";

/** Decides how each value of some functions reaches a thread: as an import, as a copy, or by a recipe. */
export class SendingPlan {
  /** Values that are imported because they cannot be copied. */
  readonly imports: Map<unknown, ImportedValue> = new Map();
  /** Exports that are copied because they lead to data that the program sets. */
  readonly copies: Map<unknown, ImportedValue> = new Map();
  /** The facts about the imports of the project that were met. */
  readonly facts: Set<ImportFacts> = new Set();
  readonly #constants = new Map<unknown, OwnConstant>();
  readonly #triedConstants = new Set<unknown>();
  readonly #passed: readonly unknown[];
  /** True if a function is imported only if it cannot be copied, and a thread creates no value. */
  readonly prefersCopies: boolean;

  constructor(functions: readonly AnyFunction[], prefersCopies: boolean = false) {
    this.prefersCopies = prefersCopies;
    this.#passed = functions.flatMap(lineageOf);
  }

  mustBeCopied(value: unknown, imported: ImportedValue, use?: ImportUse): boolean {
    // V8 has dropped the variable, or it is not initialized yet.
    if (value === undefined && imported.name === undefined) return false;
    const facts = factsOfImport(value, imported, use, this.#passed.includes(value));
    this.facts.add(facts);
    return facts.mustBeCopied;
  }

  /** False if an export must be copied instead. */
  isImported(value: unknown, imported: ImportedValue, use?: ImportUse): boolean {
    const mustBeCopied = this.mustBeCopied(value, imported, use);
    if (this.imports.has(value) || !(mustBeCopied || (Object(value) === value && this.copies.has(value)))) return true;
    this.copies.set(value, imported);
    return false;
  }

  /** Returns the export under which a function is imported. undefined: it is copied. */
  exportOf(fn: AnyFunction): ImportedValue | undefined {
    const exported = this.copies.has(fn) || this.prefersCopies ? undefined : ownExportOf(fn);
    return exported !== undefined && this.isImported(fn, exported) ? exported : undefined;
  }

  recipeOf(value: unknown): Recipe | undefined {
    return this.#constants.get(value)?.recipe;
  }

  /** True for a function that only a copied export holds, and that has data of a module that must not be copied. */
  mayHoldSecrets(fn: AnyFunction, way: () => readonly unknown[]): boolean {
    const script = this.isWithinCopy(way) ? scriptOfFunction(fn) : undefined;
    if (script === undefined || script === scriptOfFunction(way()[0]) || isCopyable(fileOf(script.url)!)) return false;
    const reading = threadReader().read(fn, () => fn.name);
    return (
      reading.kind !== "source" ||
      reading.captures.some(([, one]) => one.kind === "value" && typeof one.value !== "function")
    );
  }

  isWithinCopy(way: () => readonly unknown[]): boolean {
    return this.copies.size > 0 && way().some((value) => this.copies.has(value));
  }

  /** Imports the outermost export among some values, each of which holds the next. False: there is none. */
  importOneOf(way: readonly unknown[]): boolean {
    const found = findExport(way);
    if (found === undefined || this.imports.has(found[0])) return false;
    this.imports.set(...found);
    return true;
  }

  /** Chooses another way for the last of some values, which cannot be copied. False: there is none. */
  avoid(way: readonly unknown[]): boolean {
    const copied = way.find((value) => this.copies.has(value) && !this.imports.has(value));
    if (copied === undefined) return this.#createOneOf(way) || this.importOneOf(way);
    // An import lacks the data that the program has set, so it is the last choice.
    if (!this.#createOneOf(way.slice(way.indexOf(copied)))) this.imports.set(copied, this.copies.get(copied)!);
    return true;
  }

  #createOneOf(way: readonly unknown[]): boolean {
    const constant = this.prefersCopies ? undefined : findOwnConstant(way, this.#triedConstants);
    if (constant === undefined) return false;
    this.#triedConstants.add(constant.value);
    this.#constants.set(constant.value, constant);
    return true;
  }

  /** Gives up the recipes of constants that other code than the sent functions changes. False: there are none. */
  dropSharedConstants(sentTexts: () => ReadonlySet<string>): boolean {
    const shared = [...this.#constants.values()].filter((one) => !one.isPrivate(sentTexts()));
    for (const { value } of shared) this.#constants.delete(value);
    return shared.length > 0;
  }
}
