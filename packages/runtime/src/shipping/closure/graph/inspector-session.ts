import type { Session } from "node:inspector";
import { createContext } from "node:vm";
import { afterMicrotasks } from "../../../after-microtasks.ts";
import type { AnyFunction } from "../../../core/job.ts";
import { unlessFailing } from "../../project/project-paths.ts";

/** One link of a scope chain, innermost first. Reading an uninitialised variable of `object` throws. */
export interface LiveScope {
  /** V8's name of the scope: `Closure (outer)`, `Block`, `Module`, `Script`, `Global`. */
  readonly description: string;
  readonly object: Readonly<Record<string, unknown>>;
}

export interface FunctionInternals {
  /** Absent for native functions. */
  readonly scriptId: string | undefined;
  /** Position of the parameters in the script, from 0. */
  readonly location: { readonly line: number; readonly column: number };
  readonly scopes: readonly LiveScope[];
  readonly bound:
    | { readonly target: AnyFunction; readonly receiver: unknown; readonly args: readonly unknown[] }
    | undefined;
}

export interface LoadedScript {
  readonly scriptId: string;
  /** A URL or a path. */
  readonly url: string;
  readonly isModule?: boolean | undefined;
  /** True if a comment gives it its URL, as in the copy of a function. */
  readonly hasSourceURL?: boolean | undefined;
  /** The length of its text. */
  readonly length?: number | undefined;
}

export interface ScriptText extends LoadedScript {
  readonly source: string;
}

interface Handle {
  readonly objectId?: string;
}

interface InternalProperty {
  readonly name: string;
  readonly value?: Handle & { readonly value?: unknown; readonly unserializableValue?: string };
}

interface Properties {
  /** `symbol` is present if the key is one. */
  readonly result: readonly { readonly name: string; readonly symbol?: Handle }[];
  readonly internalProperties?: readonly InternalProperty[];
  readonly privateProperties?: readonly InternalProperty[];
}

/**
 * The program and the inspector pass values through this object. Its fields are no globals of the private context,
 * because the context would keep the last value of each, and with it all variables of a function.
 */
interface Exchange {
  subject: unknown;
  found: unknown;
}

/** The private context lives as long as this object. */
interface Globals {
  readonly exchange: Exchange;
}

const handles = "tutti-closure";

/** A release is a request of its own, so several subjects share one. */
const heldCountMax = 8;

/**
 * The functions that were inspected, with the variables that they had then.
 * @internal
 */
export type Inspection = Map<AnyFunction, FunctionInternals>;

/** Set within {@link inspectingOnce}. */
let inspected: Inspection | undefined;
const overrides = new WeakMap<AnyFunction, FunctionInternals>();

/** Lets a rebuilt function pass for its original, with the file and the imports of that. */
export function overrideInternals(fn: AnyFunction, internals: FunctionInternals): void {
  overrides.set(fn, internals);
}

let inspectionCount = 0;

/** Returns a number for the present call of {@link inspectingOnce}. undefined: there is none. */
export function currentInspection(): number | undefined {
  return inspected && inspectionCount;
}

/**
 * Inspects each function only once within the synchronous part of `run`, which must not assign their variables. The
 * plan of a job asks several questions about the same functions, and the inspector takes most of the time of a small
 * job.
 * @internal
 */
export function inspectingOnce<T>(run: () => T, inspection: Inspection = new Map()): T {
  inspected = inspection;
  inspectionCount += 1;
  try {
    return run();
  } finally {
    inspected = undefined;
  }
}

/** Like {@link inspectingOnce}, but it joins such a call if one is in progress. */
export function withInspection<T>(run: () => T): T {
  return inspected === undefined ? inspectingOnce(run) : run();
}

let opened: { readonly inspector: FunctionInspector | undefined } | undefined;

/**
 * Returns the one session of this thread. Opening it costs more than a hundred captures, and an idle one costs nothing.
 */
export function threadInspector(): FunctionInspector | undefined {
  return (opened ??= { inspector: openFunctionInspector() }).inspector;
}

/**
 * Opens an inspector session on this thread. Returns undefined if the engine does not answer synchronously (Deno), has
 * no inspector, or may not use it. The debugger domain stays off, so nothing becomes slower and nothing pauses.
 */
function openFunctionInspector(): FunctionInspector | undefined {
  const session = connectedSession();
  if (session === undefined) return undefined;
  const contextIds: number[] = [];
  const collect = (event: { params: { context: { id: number } } }): number => contextIds.push(event.params.context.id);
  const exchange: Exchange = { subject: undefined, found: undefined };
  session.on("Runtime.executionContextCreated", collect);
  if (!isSynchronous(session)) return undefined;
  // The default context would not work if the program itself runs in a context of node:vm, as with vitest's vm pools.
  // The last context that is created while the domain is on is ours.
  const globals = createContext({ exchange }, { name: "tutti closures" });
  session.post("Runtime.disable");
  session.off("Runtime.executionContextCreated", collect);
  const contextId = contextIds.at(-1);
  if (contextId === undefined) return undefined;
  return new FunctionInspector(session, globals as Globals, contextId);
}

/** Not a static import, because that would fail if Node.js was built without an inspector. */
function connectedSession(): Session | undefined {
  if (process.features.inspector !== true) return undefined;
  const session = new (process.getBuiltinModule("node:inspector").Session)();
  try {
    session.connect();
  } catch {
    // `--permission` forbids the inspector.
    return undefined;
  }
  return session;
}

function isSynchronous(session: Session): boolean {
  let answered = false;
  session.post("Runtime.enable", () => {
    answered = true;
  });
  return answered;
}

/** Parses numbers that JSON does not have: NaN, -0, Infinity and bigints. */
function unusualNumber(spelled: string): number | bigint {
  return spelled.endsWith("n") ? BigInt(spelled.slice(0, -1)) : Number(spelled);
}

const neighborUnitsMax = 500_000;

/**
 * Returns the program's other scripts in and below the folder of a script. Their functions often come next, and each
 * start of the debugger costs a full garbage collection.
 */
function neighborsOf(script: LoadedScript, scripts: readonly LoadedScript[]): readonly LoadedScript[] {
  const folder = script.url.replace(/[^/\\]*$/, "");
  if (folder === "") return [];
  const neighbors: LoadedScript[] = [];
  let units = 0;
  for (const one of scripts) {
    const { url, length = Infinity } = one;
    if (one === script || !url.startsWith(folder) || url.includes("node_modules")) continue;
    if (units + length > neighborUnitsMax) continue;
    units += length;
    neighbors.push(one);
  }
  return neighbors;
}

/** Reads facts about functions that only a debugger can see. Synchronous, and only for the thread that created it. */
export class FunctionInspector {
  readonly #session: Session;
  readonly #globals: Globals;
  readonly #contextId: number;
  readonly #urls = new Map<string, string>();
  readonly #moduleIds = new Set<string>();
  /** The scripts of the last listing that have a URL. */
  #scripts: readonly LoadedScript[] = [];
  /** Texts that were read, by the id of their script. Bounded by the modules of the program. */
  readonly #sources = new Map<string, string>();
  /** The number of subjects whose handles are not released yet. */
  #heldCount = 0;

  constructor(session: Session, globals: Globals, contextId: number) {
    this.#session = session;
    this.#globals = globals;
    this.#contextId = contextId;
  }

  /** Resolves after a full garbage collection, which runs in a later turn of the event loop. */
  collectGarbage(): Promise<void> {
    return new Promise((resolve) => this.#session.post("HeapProfiler.collectGarbage", () => resolve()));
  }

  internalsOf(fn: AnyFunction): FunctionInternals {
    const internals =
      overrides.get(fn) ?? inspected?.get(fn) ?? this.#withHandle(fn, (objectId) => this.#readInternals(objectId));
    inspected?.set(fn, internals);
    return internals;
  }

  /**
   * Returns the names of own properties that are not elements, without symbols. It takes the same time for every
   * length, while `Reflect.ownKeys` creates a string for each element.
   */
  namesBesideElements(value: object): readonly string[] {
    const { result } = this.#withHandle(value, (objectId) => this.#propertiesOf(objectId));
    return result.filter((property) => property.symbol === undefined).map((property) => property.name);
  }

  /** Returns a private field, such as `#rates`. undefined: the object has none of this name. */
  privateField(value: object, name: string): unknown {
    return this.#withHandle(value, (objectId) =>
      this.#fetch(this.#propertiesOf(objectId).privateProperties?.find((one) => one.name === name)?.value),
    );
  }

  #propertiesOf(objectId: string): Properties {
    return this.#post("Runtime.getProperties", { objectId, ownProperties: true, nonIndexedPropertiesOnly: true });
  }

  #withHandle<T>(subject: object, read: (objectId: string) => T): T {
    this.#globals.exchange.subject = subject;
    const objectId = this.#evaluate("exchange.subject");
    try {
      return read(objectId);
    } finally {
      this.#globals.exchange.subject = undefined;
      this.#globals.exchange.found = undefined;
      this.#heldCount += 1;
      if (this.#heldCount === heldCountMax) this.#releaseHandles();
      else if (this.#heldCount === 1) afterMicrotasks(() => this.#releaseHandles());
    }
  }

  /** Handles keep the variables of their functions alive, so none outlasts its turn of the event loop. */
  #releaseHandles(): void {
    if (this.#heldCount === 0) return;
    this.#heldCount = 0;
    this.#post("Runtime.releaseObjectGroup", { objectGroup: handles });
  }

  /**
   * Returns the URL of a function's script. Empty: code of `new Function`. undefined: one of Node.js's own scripts,
   * because the debugger does not know all of them.
   */
  urlOf(scriptId: string): string | undefined {
    // Enabling the debugger reports all scripts at once. The text of a new script is needed next.
    if (!this.#urls.has(scriptId)) this.#readSourcesAround(scriptId);
    return this.#urls.get(scriptId);
  }

  /** True if a script is an ES module. Call `urlOf` first. */
  isModule(scriptId: string): boolean {
    return this.#moduleIds.has(scriptId);
  }

  /** Returns the text of a script. This takes milliseconds in a program with many scripts, so cache the result. */
  sourceOf(scriptId: string): string {
    if (!this.#sources.has(scriptId)) this.#readSourcesAround(scriptId);
    const source = this.#sources.get(scriptId) ?? "";
    if (!this.#urls.get(scriptId)) this.#sources.delete(scriptId);
    return source;
  }

  /** Returns the number of scripts with a URL at the last listing. */
  scriptCount(): number {
    return this.#scripts.length;
  }

  /** Returns the scripts of the last listing with a wanted URL. It starts the debugger only if a text is missing. */
  textsOf(isWanted: (url: string) => boolean): readonly ScriptText[] {
    const wanted = (): readonly LoadedScript[] => this.#scripts.filter(({ url }) => isWanted(url));
    const isMissing = ({ scriptId }: LoadedScript): boolean => !this.#sources.has(scriptId);
    if (this.#scripts.length === 0 || wanted().some(isMissing))
      this.withSources((_, sourceOf) => {
        for (const { scriptId } of wanted().filter(isMissing)) this.#sources.set(scriptId, sourceOf(scriptId));
      });
    return wanted().map((one) => ({ ...one, source: this.#sources.get(one.scriptId)! }));
  }

  #readSourcesAround(scriptId: string): void {
    this.withSources((scripts, sourceOf) => {
      const wanted = scripts.find((one) => one.scriptId === scriptId);
      if (wanted === undefined) return;
      for (const one of [wanted, ...neighborsOf(wanted, scripts)])
        if (!this.#sources.has(one.scriptId)) this.#sources.set(one.scriptId, sourceOf(one.scriptId));
    });
  }

  /** Lists the loaded scripts, which takes milliseconds. `read` gets the texts of many for the time of one. */
  withSources<T>(read: (scripts: readonly LoadedScript[], sourceOf: (scriptId: string) => string) => T): T {
    const scripts: LoadedScript[] = [];
    const onParsed = (event: { params: LoadedScript }): void => {
      scripts.push(event.params);
      this.#urls.set(event.params.scriptId, event.params.url);
      if (event.params.isModule === true) this.#moduleIds.add(event.params.scriptId);
    };
    this.#session.on("Debugger.scriptParsed", onParsed);
    this.#post("Debugger.enable", {});
    this.#scripts = scripts.filter(({ url }) => url !== "");
    try {
      return read(
        scripts,
        (scriptId) => this.#post<{ scriptSource: string }>("Debugger.getScriptSource", { scriptId }).scriptSource,
      );
    } finally {
      this.#post("Debugger.disable", {});
      this.#session.off("Debugger.scriptParsed", onParsed);
    }
  }

  #readInternals(objectId: string): FunctionInternals {
    const internals = new Map(this.#propertiesOf(objectId).internalProperties?.map(({ name, value }) => [name, value]));
    const location = internals.get("[[FunctionLocation]]")?.value as
      | { scriptId: string; lineNumber: number; columnNumber: number }
      | undefined;
    const scopes = internals.get("[[Scopes]]");
    return {
      scriptId: location?.scriptId,
      location: { line: location?.lineNumber ?? 0, column: location?.columnNumber ?? 0 },
      scopes: scopes === undefined ? [] : Array.from(this.#fetch(scopes) as ArrayLike<LiveScope>),
      bound: this.#readBound(internals),
    };
  }

  #readBound(internals: ReadonlyMap<string, InternalProperty["value"]>): FunctionInternals["bound"] {
    const target = internals.get("[[TargetFunction]]");
    if (target === undefined) return undefined;
    const receiver = internals.get("[[BoundThis]]");
    const args = internals.get("[[BoundArgs]]");
    return {
      target: this.#fetch(target) as AnyFunction,
      receiver: this.#fetch(receiver),
      args: Array.from(this.#fetch(args) as ArrayLike<unknown>),
    };
  }

  /** Returns the value behind an inspector's handle. */
  #fetch(handle: InternalProperty["value"]): unknown {
    if (handle?.objectId === undefined)
      return handle?.unserializableValue === undefined ? handle?.value : unusualNumber(handle.unserializableValue);
    // The handle belongs to the private context, so the function runs there and sees the exchange. It is
    // strict, because a sloppy function would get a symbol wrapped in an object.
    this.#post("Runtime.callFunctionOn", {
      objectId: handle.objectId,
      functionDeclaration: "function () { 'use strict'; exchange.found = this; }",
      silent: true,
      objectGroup: handles,
    });
    const { found } = this.#globals.exchange;
    this.#globals.exchange.found = undefined;
    return found;
  }

  #evaluate(expression: string): string {
    const answer = this.#post<{ result: { objectId: string } }>("Runtime.evaluate", {
      expression,
      contextId: this.#contextId,
      objectGroup: handles,
      silent: true,
    });
    return answer.result.objectId;
  }

  #post<Answer>(method: string, parameters: object): Answer {
    let outcome: { readonly failure: Error | null; readonly answer: unknown } | undefined;
    this.#session.post(method, parameters, (failure, answer) => {
      outcome = { failure, answer };
    });
    const { failure, answer } = outcome ?? {
      failure: new Error(`The inspector did not respond to ${method} synchronously`),
      answer: undefined,
    };
    if (failure !== null) throw new Error(`The inspector rejected ${method}`, { cause: failure });
    return answer as Answer;
  }
}

/** From this length on, the inspector is faster than listing all keys. */
const manyElements = 1000;

/** Returns the own keys of a typed array, or of an array without holes, that are not elements. */
export function keysBesideElements(value: NodeJS.TypedArray | readonly unknown[]): readonly (string | symbol)[] {
  const inspector = value.length < manyElements ? undefined : threadInspector();
  if (inspector === undefined) return Reflect.ownKeys(value).slice(value.length);
  return [...inspector.namesBesideElements(value), ...Object.getOwnPropertySymbols(value)];
}

/** Returns the value of a variable. undefined: no scope has it, or it is not initialized yet. */
export function variableIn(scopes: readonly LiveScope[], name: string): unknown {
  return unlessFailing(() => scopes.find((scope) => Object.hasOwn(scope.object, name))?.object[name]);
}
