// A loop creates many functions at one place, and their variables are mostly plain data. Two of them are captured as
// graphs, with all checks. The further ones share that code, and their data is sent like arguments. A function goes
// back to the graph if anything but the content of that data differs.
import { Flattened, flattenIf } from "../codec/flat-values.ts";
import type { AnyFunction } from "../core/job.ts";
import type { Written } from "../shipping/closure/capture/capture.ts";
import { threadReader, type Captured, type SourceReading } from "../shipping/closure/capture/function-reader.ts";
import type { FunctionNode, SourcePlace } from "../shipping/closure/graph/graph.ts";
import { builtinExportOf, intrinsicPathOf } from "../shipping/closure/graph/intrinsics.ts";
import { isOrdinary, ownProperty } from "../shipping/closure/graph/properties.ts";
import { idOf } from "../shipping/closure/graph/slots-of.ts";
import { ownExportOf } from "../shipping/closure/capture/find-export.ts";
import type { CapturedValues } from "../shipping/closure/rebuild/template.ts";
import { capturedObjectsOf } from "../shipping/state/captured-objects.ts";
import { isChanged } from "../shipping/state/lost-changes.ts";
import { largeCountMin } from "../shipping/state/module-data.ts";

const textsMax = 1_000;

/** A variable of the checked function. */
interface KnownVariable {
  readonly name: string;
  /** True if its data is sent. If not, each thread finds its value, which must stay the same. */
  readonly isPassed: boolean;
  /** The value, or for data its type. */
  readonly expected: unknown;
}

interface KnownPlace<Code> {
  readonly code: Code;
  readonly functionName: string;
  readonly variables: readonly KnownVariable[];
  /** True for an object that its flat form restores exactly, as a graph would. */
  readonly isExact: (part: object) => boolean;
  /** True once a later graph of the place has had its own checks. */
  isReplaced: boolean;
}

/** A function from a known place. */
export interface PlacedFunction<Code> {
  readonly code: Code;
  /** The values of its passed variables. */
  readonly values: readonly unknown[];
  /** Copies those values as they are now. undefined: they are no plain data or are large, or the code is outdated. */
  readonly copy: () => CapturedValues | undefined;
}

/** The code of the functions whose variables can be sent like arguments, by their place in the program. */
export class PassedVariables<Code> {
  /** undefined: a function of the place was captured, but the next one needs a graph, too. */
  readonly #places = new WeakMap<SourcePlace, KnownPlace<Code> | undefined>();
  /** The texts of the known places, so that no other function is read twice. */
  readonly #texts = new Set<string>();

  /** undefined: the function needs a graph. */
  get(fn: AnyFunction): PlacedFunction<Code> | undefined {
    if (!this.#texts.has(Function.prototype.toString.call(fn))) return undefined;
    const reading = readingOf(fn);
    const known = reading?.place && this.#places.get(reading.place);
    if (known === undefined || !isLike(fn, reading!, known) || ownExportOf(fn) !== undefined) return undefined;
    threadReader().noteUse(fn);
    const values = reading!.captures.flatMap(([, one], at) => (known.variables[at]!.isPassed ? [valueOf(one)] : []));
    return placed(known, values);
  }

  /** Notes a captured function. `codeOf` returns the code for the names of the passed variables. */
  add(fn: AnyFunction, live: Written, codeOf: (names: readonly string[]) => Code): void {
    const [root] = live.graph.nodes;
    if (root?.kind !== "function" || root.place === undefined) return;
    const isFirst = !this.#places.has(root.place);
    const earlier = this.#places.get(root.place);
    if (earlier !== undefined) earlier.isReplaced = true;
    this.#places.set(root.place, undefined);
    if (isFirst || !hasOnlyData(root, live)) return;
    const reading = readingOf(fn);
    if (reading?.captures.length !== root.captures.length) return;
    const variables = root.captures.map(([name, slot], at): KnownVariable => {
      const isPassed = (live.graph.nodes[idOf(slot) ?? -1]?.kind ?? "container") === "container";
      const value = valueOf(reading.captures[at]![1]);
      return { name, isPassed, expected: isPassed ? typeOf(value) : value };
    });
    const isExact = exactTestOf(live.values.filter((_, id) => id > 0 && live.graph.nodes[id]!.kind !== "container"));
    const passed = variables.flatMap(({ name, isPassed }, at) => (isPassed ? [[name, at] as const] : []));
    const values = passed.map(([, at]) => valueOf(reading.captures[at]![1]));
    if (flattenIf(values, largeCountMin, isExact) === undefined) return;
    // The check for lost writes depends on the objects themselves.
    if (capturedObjectsOf(live.graph.nodes).some(({ id }) => isChanged(live, id))) return;
    const code = codeOf(passed.map(([name]) => name));
    this.#places.set(root.place, { code, functionName: fn.name, variables, isExact, isReplaced: false });
    if (this.#texts.size >= textsMax) this.#texts.clear();
    this.#texts.add(Function.prototype.toString.call(fn));
  }

  /** True if all functions from the place of a known one have the same values, so that they need not be read. */
  hasSameValues(fn: AnyFunction): boolean {
    // With these modules, a file can run twice under one URL.
    if ("SourceTextModule" in process.getBuiltinModule("node:vm")) return false;
    const reading = readingOf(fn)!;
    const known = this.#places.get(reading.place!)!;
    const names = known.variables.flatMap(({ name, isPassed }) => (isPassed ? name : []));
    return threadReader().hasModuleConstants(fn, reading, names);
  }
}

/** A function of its own, so that the result keeps no function of the program alive. */
function placed<Code>(known: KnownPlace<Code>, values: readonly unknown[]): PlacedFunction<Code> {
  const copy = (): CapturedValues | undefined => {
    const flat = known.isReplaced ? undefined : flattenIf(values, largeCountMin, known.isExact);
    return flat && { passed: new Flattened(flat) };
  };
  return { code: known.code, values, copy };
}

function readingOf(fn: AnyFunction): SourceReading | undefined {
  const reading = threadReader().read(fn, () => `function ${fn.name === "" ? "<anonymous>" : fn.name}`, true);
  return reading.kind === "source" ? reading : undefined;
}

/** True for a plain function whose variables are data, or values that each thread finds by itself. */
function hasOnlyData(root: FunctionNode, { graph: { nodes } }: Written): boolean {
  const hasParts =
    root.properties.length > 0 || root.prototypeProperties !== undefined || root.prototypeProto !== undefined;
  if (root.isClass || hasParts || root.lock !== undefined || root.captures.some(([, slot]) => idOf(slot) === 0))
    return false;
  return nodes.every(({ kind }, id) => id === 0 || /^(?:container|import|intrinsic|loader)$/.test(kind));
}

function isLike<Code>(fn: AnyFunction, { captures }: SourceReading, known: KnownPlace<Code>): boolean {
  if (fn.name !== known.functionName || Object.keys(fn).length > 0 || !Object.isExtensible(fn)) return false;
  return (
    captures.length === known.variables.length &&
    captures.every(([name, captured], at) => {
      const variable = known.variables[at]!;
      const value = valueOf(captured);
      return name === variable.name && Object.is(variable.isPassed ? typeOf(value) : value, variable.expected);
    })
  );
}

function valueOf(captured: Captured): unknown {
  return captured.kind === "loader" ? undefined : captured.value;
}

function typeOf(value: unknown): string {
  return value === null ? "null" : typeof value;
}

/** `found`: the values that threads find by themselves. A copy of one would be another object. */
function exactTestOf(found: readonly unknown[]): (part: object) => boolean {
  return (part) => {
    if (ArrayBuffer.isView(part) || !Object.isExtensible(part) || found.includes(part)) return false;
    if (intrinsicPathOf(part) !== undefined || builtinExportOf(part) !== undefined) return false;
    const isArray = Array.isArray(part);
    if (isArray && (part.length > largeCountMin || ownProperty(part, "length")!.writable !== true)) return false;
    return Object.getOwnPropertyNames(part).every(
      (key) => isOrdinary(ownProperty(part, key)) || (isArray && key === "length"),
    );
  };
}
