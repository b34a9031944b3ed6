import { createHash } from "node:crypto";
import { types } from "node:util";
import type { Step } from "./expected-state.ts";
import { threadInspector } from "../closure/inspector-session.ts";

/** A digest covers this many values. Of the rest, only the sizes of their collections count. */
const valuesMax = 20_000;
const bytesMax = 65_536;

/** Enough to notice a difference, and too few to identify a secret. */
const digestBytes = 3;

/** True for arrays, Maps, Sets and objects without a class. Instances may have caches and handles, so only their used fields count. */
export function isPlain(value: unknown): value is object {
  if (typeof value !== "object" || value === null || types.isProxy(value)) return false;
  if (Array.isArray(value) || types.isMap(value) || types.isSet(value)) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  return !types.isModuleNamespaceObject(value) && (prototype === null || prototype === Object.prototype);
}

/** Lists a value and the plain data within it, the nearest first. Calls no getters. */
export function contentsOf(root: unknown): readonly Content[] {
  const contents: Content[] = [{ value: root }];
  const seen = new Set<unknown>();
  for (const holder of contents) {
    if (!isPlain(holder.value) || seen.has(holder.value)) continue;
    seen.add(holder.value);
    for (const part of partsOf(holder.value)) if (contents.push({ ...part, holder }) >= valuesMax) return contents;
  }
  return contents;
}

export interface Content {
  readonly value: unknown;
  readonly key?: unknown;
  readonly step?: Step;
  readonly holder?: Content;
}

function* partsOf(holder: object): Generator<Content> {
  if (types.isMap(holder) || types.isSet(holder)) {
    let entry = 0;
    for (const [key, value] of holder.entries()) yield { key, value, step: { entry: entry++ } };
    return;
  }
  for (const key of Array.isArray(holder) ? holder.keys() : Object.keys(holder))
    yield { key, value: Object.getOwnPropertyDescriptor(holder, key)?.value, step: String(key) };
}

/** Returns a short digest of plain data. `normalize` rewrites strings that may differ. */
export function digestOf(root: unknown, salt: string, normalize: (text: string) => string = (text) => text): number {
  const texts = contentsOf(root).map(({ key, value }) => `${describe(key)}=${describe(value)}`);
  return createHash("sha256")
    .update(salt)
    .update(normalize(texts.join("\0")))
    .digest()
    .readUIntBE(0, digestBytes);
}

export function isFormatter(value: unknown): value is Intl.NumberFormat {
  return [Intl.NumberFormat, Intl.DateTimeFormat, Intl.Collator, Intl.PluralRules].some((one) => value instanceof one);
}

function describe(value: unknown): string {
  if (Object(value) !== value) return `${typeof value} ${String(value).slice(0, bytesMax)}`;
  if (types.isProxy(value)) return "proxy";
  // Its text may differ between loaders.
  if (typeof value === "function") return `function ${String(propertyOf(value, "name"))}`;
  if (Array.isArray(value)) return `array ${value.length}`;
  if (types.isMap(value) || types.isSet(value)) return `collection ${value.size}`;
  if (types.isDate(value)) return `date ${value.getTime()}`;
  if (types.isRegExp(value) || value instanceof URL) return String(value);
  if (isFormatter(value)) return JSON.stringify(value.resolvedOptions());
  if (!ArrayBuffer.isView(value) || value.byteLength === 0) return typeof value;
  return `${value.byteLength} ${Buffer.from(value.buffer, value.byteOffset, Math.min(value.byteLength, bytesMax)).toString("latin1")}`;
}

/** Reads a property without running code of the user. A getter is returned as a function, unless a compiler wrote it for an export. */
export function propertyOf(holder: unknown, key: string): unknown {
  if (key.startsWith("#") && Object(holder) === holder && !isPlain(holder))
    return threadInspector()?.privateField(holder as object, key);
  for (let at = holder; Object(at) === at && !types.isProxy(at); at = Object.getPrototypeOf(at)) {
    try {
      const found: { get?: unknown; value?: unknown } | undefined = Object.getOwnPropertyDescriptor(at, key);
      if (found === undefined) continue;
      const isExport =
        Object.hasOwn(at as object, "__esModule") ||
        Object.getOwnPropertyDescriptor(at, Symbol.toStringTag)?.value === "Module";
      return isExport ? Reflect.get(at as object, key) : (found.get ?? found.value);
    } catch {
      // The export is not initialized yet.
      return undefined;
    }
  }
  return undefined;
}
