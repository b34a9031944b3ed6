// Finds all functions that the program can reach from a captured value. Rows that a thread keeps hold no functions. So
// if all of these only read, no call changes such a row, whatever its receiver is.
import { types } from "node:util";
import { isBroadcast } from "../../broadcast/broadcast.ts";
import { hasRegisteredClasses } from "../../codec/registered-classes.ts";
import type { AnyFunction } from "../../core/job.ts";
import { analyzeFunction } from "../closure/syntax/free-variables.ts";
import { threadReader } from "../closure/capture/function-reader.ts";
import { keysBesideElements } from "../closure/graph/inspector-session.ts";
import { intrinsicPathOf } from "../closure/graph/intrinsics.ts";
import { engineKeys, ownProperty } from "../closure/graph/properties.ts";
import { ownerOf } from "../closure/graph/prototype-chain.ts";
import { isUnchanged, snapshotOf, type TableSnapshot } from "../closure/graph/table-snapshot.ts";
import { hasTrustedResult } from "./builtin-names.ts";
import { memberOf, sizeOf, type Held } from "./path-values.ts";

/** undefined: some code is hidden, or there is too much to search. */
export type Reached = readonly Held[] | undefined;

/** A search takes a few milliseconds at most. An object or a key costs as much as several elements. */
const valuesMax = 250_000;
const valuesPerObject = 50;
const valuesPerKey = 5;

/** Objects with too many keys for a search. Without this, each job would list the keys of an imported table. */
const tooLarge = new WeakSet<object>();

/**
 * Built-in classes whose instances keep no object of the program out of sight, as a promise or a `WeakMap` does.
 * `performance` of Node.js 22 keeps its listeners in a `SafeMap`.
 */
const openClass =
  /^(?:Object|Function|Array|(?:Safe)?Map|Set|Date|RegExp|\w*Error|\w+\dArray|Uint8ClampedArray|(?:Shared)?ArrayBuffer|DataView|Buffer|URL|URLSearchParams|Text(?:En|De)coder|Collator|\w+Format|Performance)$/;

export class ReachableCode {
  readonly #isPlain: (value: object) => boolean;
  readonly #seen: Set<unknown> = new Set();
  readonly #checked: Set<TableSnapshot> = new Set();
  #valuesLeft: number = valuesMax;

  /** `isPlain`: true for the parts of tables that are known to hold only data. Default: those with a snapshot. */
  constructor(isPlain?: (value: object) => boolean) {
    this.#isPlain = isPlain ?? ((value) => this.#isUnchangedTable(value));
  }

  /** Returns the functions that a path may lead to, apart from the value at its end. */
  along(root: unknown, keys: readonly (string | undefined)[]): Reached {
    let value = root;
    for (const key of keys) {
      if (value == null) break;
      if (key === undefined) return this.within(value);
      const member = memberOf(value, key);
      // A getter can only return what its text reaches.
      if (member.isHidden === true) return typeof member.value === "function" ? [member] : undefined;
      value = member.value;
    }
    return [];
  }

  /** Returns the functions in the properties, elements and prototypes of a value, unless an earlier call has. */
  within(root: unknown): Reached {
    if (Object(root) !== root || this.#seen.has(root)) return [];
    const functions: Held[] = [];
    const pending: object[] = [root as object];
    const take = (value: unknown, holder?: unknown, key?: string | symbol): void => {
      if (typeof value === "function") functions.push(key === undefined ? { value } : { value, holder, key });
      else if (typeof value === "object" && value !== null) pending.push(value);
    };
    for (const object of pending) {
      if (this.#seen.has(object) || this.#isPlain(object)) continue;
      this.#seen.add(object);
      if (!this.#takeParts(object, take)) return undefined;
    }
    return functions.some(({ key }) => typeof key === "string" && hasTrustedResult(key)) ? undefined : functions;
  }

  /** Returns false if the object may have other parts. */
  #takeParts(object: object, take: Take): boolean {
    if (types.isProxy(object) || object === globalThis || tooLarge.has(object)) return false;
    if (intrinsicPathOf(object) !== undefined) return true;
    if (isBroadcast(object)) {
      // Without registered classes, a broadcast holds no function.
      if (hasRegisteredClasses()) take(memberOf(object, "value").value);
      return true;
    }
    if (typeof object === "function") return this.#takeMembers(object as AnyFunction, take);
    const isList = Array.isArray(object);
    if (!this.#spend(valuesPerObject + sizeOf(object))) return false;
    if (isList) for (let index = 0; index < object.length; index += 1) take(object[index]);
    else if (types.isSet(object)) Set.prototype.forEach.call(object, (value) => take(value));
    else if (types.isMap(object)) Map.prototype.forEach.call(object, (value, key) => (take(key), take(value)));
    const hasElements = isList || types.isTypedArray(object);
    const keys = hasElements ? keysBesideElements(object) : Reflect.ownKeys(object);
    return this.#takeProperties(object, keys, object, take) && this.#takeInherited(object, object, take);
  }

  /** Takes the static members of a function, and the methods of the instances that it may create. */
  #takeMembers(fn: AnyFunction, take: Take): boolean {
    const keys = Reflect.ownKeys(fn).filter((key) => !engineKeys.has(key));
    const prototype: unknown = ownProperty(fn, "prototype")?.value;
    const isGenerator = types.isGeneratorFunction(fn);
    const base: unknown = Object.getPrototypeOf(fn);
    if (intrinsicPathOf(base) === undefined) take(base);
    if (keys.length === 0 && (prototype === undefined || isGenerator)) return true;
    if (threadReader().isBuiltin(fn)) return true;
    if (!this.#takeProperties(fn, keys, fn, take)) return false;
    if (isGenerator || Object(prototype) !== prototype) return true;
    return this.#takeInherited(Object.create(prototype as object) as object, undefined, take);
  }

  /** `holder`: undefined for an instance that the searched code creates, whose private fields come from that code. */
  #takeInherited(object: object, holder: object | undefined, take: Take): boolean {
    for (let at = Reflect.getPrototypeOf(object); at !== null; at = Reflect.getPrototypeOf(at)) {
      if (at === Object.prototype || at === Array.prototype) return true;
      if (types.isProxy(at)) return false;
      const owner = ownerOf(at);
      if (owner !== undefined && threadReader().isBuiltin(owner)) return openClass.test(owner.name);
      if (intrinsicPathOf(at) !== undefined) return false;
      if (owner !== undefined && holder !== undefined) {
        if (analyzeFunction(Function.prototype.toString.call(owner))?.hasPrivateMembers !== false) return false;
        // The text of the class does not run again, but `constructor` leads to its static members.
        const statics = Reflect.ownKeys(owner).filter((key) => !engineKeys.has(key));
        if (!this.#takeProperties(owner, statics, owner, take)) return false;
      }
      const keys = Reflect.ownKeys(at).filter((key) => owner === undefined || key !== "constructor");
      if (!this.#takeProperties(at, keys, holder, take)) return false;
    }
    return true;
  }

  #takeProperties(object: object, keys: readonly (string | symbol)[], holder: unknown, take: Take): boolean {
    if (keys.length * valuesPerKey > valuesMax) tooLarge.add(object);
    if (!this.#spend(keys.length * valuesPerKey)) return false;
    for (const key of keys) {
      const { value, get, set } = ownProperty(object, key) ?? {};
      for (const part of [value, get, set]) take(part, holder, key);
    }
    return true;
  }

  #spend(valueCount: number): boolean {
    this.#valuesLeft -= valueCount;
    return this.#valuesLeft >= 0;
  }

  #isUnchangedTable(value: object): boolean {
    const own = snapshotOf(value);
    if (own === undefined) return false;
    const pending = new Set([own]);
    for (const snapshot of pending) {
      if (this.#checked.has(snapshot)) continue;
      if (!isUnchanged(snapshot)) return false;
      for (const needed of snapshot.needs) pending.add(needed);
    }
    for (const snapshot of pending) this.#checked.add(snapshot);
    return true;
  }
}

type Take = (value: unknown, holder?: unknown, key?: string | symbol) => void;
