import { serialize } from "node:v8";
import type { Logger } from "../logger.ts";
import { encodeClosures, encodeNamed, readClosures, type SentClosures } from "../shipping/closure/capture/capture.ts";
import type { ClosureGraph } from "../shipping/closure/graph/graph.ts";
import { namedExportOf, type NamedExport } from "../shipping/closure/modules/export-of.ts";
import { withInspection } from "../shipping/closure/graph/inspector-session.ts";
import { splitGraph, withPassedVariables, type CapturedValues } from "../shipping/closure/rebuild/template.ts";
import type { ExpectedState } from "../shipping/state/expected-state.ts";
import { ModuleDataWatch } from "../shipping/state/module-data.ts";
import type { StateWatch } from "../shipping/state/state-watch.ts";
import type { AnyFunction } from "../core/job.ts";
import type { CallLane } from "./call-lane.ts";
import { InlineFunctions } from "./inline-functions.ts";
import { PassedVariables, type PlacedFunction } from "./passed-variables.ts";

/** Number of functions that workers keep. The oldest one is sent again when it is needed. */
const keptFunctionsMax = 1000;

/** Building a function for this many items takes less time than sending it to the threads and dropping it. */
const builtItemsMax = 32;
const builtUnitsMax = 1_000;

/** A function in the form that workers get. */
export interface SentFunction extends SentClosures {
  readonly key: string;
  /** undefined: it is no result of `exportOf`. */
  readonly named?: NamedExport;
  /** The values for one call. With them, the rest is a template that many calls share. */
  readonly variables?: CapturedValues | undefined;
}

export interface FunctionTableOptions {
  readonly watch: StateWatch;
  readonly logger: Logger | undefined;
  /** True if the workers can take the code of a single call apart from its values. */
  readonly hasTemplates: boolean;
  /** Tells the workers what to forget. */
  readonly forgetKeys: (keys: readonly string[]) => void;
}

/**
 * Captures functions for calls. A function that closes over nothing is captured once, and the code of a single call is
 * sent once. Its variables go as a graph, or like arguments if they are plain data.
 */
export function createFunctionTable({
  watch,
  logger,
  hasTemplates,
  forgetKeys,
}: FunctionTableOptions): Pick<CallLane<SentFunction>, "prepare" | "forget"> {
  /** Weak, so that functions that the program dropped are forgotten. */
  const constants = new WeakMap<AnyFunction, SentFunction>();
  /** By content, because functions made in a loop are equal. */
  const kept = new Map<string, SentFunction>();
  const inline = new InlineFunctions<SentFunction | PlacedFunction<SentFunction>>();
  const passed = new PassedVariables<SentFunction>();
  /** The codes of `passed` that were offered to `inline`. */
  const offered = new WeakSet<SentFunction>();
  const moduleData = new ModuleDataWatch(logger);
  let functionCount = 0;

  const keep = (content: string, capture: () => SentClosures): SentFunction => {
    const present = kept.get(content);
    if (present !== undefined) return present;
    const made: SentFunction = { key: `constant ${functionCount++}`, ...capture(), isConstant: true };
    kept.set(content, made);
    const [oldest] = kept;
    if (kept.size > keptFunctionsMax && oldest !== undefined) {
      kept.delete(oldest[0]);
      forgetKeys([oldest[1].key]);
    }
    return made;
  };

  const keepTemplate = (read: ReturnType<typeof readClosures>, template: ClosureGraph): SentFunction => {
    const content = JSON.stringify(template) + textOf(read.state.expected);
    return { ...keep(content, () => encodeClosures({ ...read, graph: template })), state: read.state };
  };

  const capture = (fn: AnyFunction, submit: AnyFunction | undefined, itemCount: number): SentFunction => {
    const isSingle = submit !== undefined;
    const mayBeTemplate = hasTemplates && (isSingle || itemCount <= builtItemsMax);
    const placed = mayBeTemplate ? passed.get(fn) : undefined;
    const short = placed && (isSingle || placed.values.every(isShortScalar)) ? withValues(placed) : undefined;
    if (short !== undefined) {
      const isNew = isSingle && fn.name === "" && !offered.has(placed!.code);
      if (isNew && passed.hasSameValues(fn)) inline.set(fn, submit, placed!);
      if (isNew) offered.add(placed!.code);
      return short;
    }
    const read = readClosures([fn], watch);
    const { graph } = read;
    if (read.isConstant) {
      const captured = encodeClosures(read);
      const sent = keep(Buffer.from(captured.bytes).toString("latin1"), () => captured);
      constants.set(fn, sent);
      if (isSingle) inline.set(fn, submit, sent);
      return sent;
    }
    moduleData.note(read, isSingle);
    const split = mayBeTemplate && (isSingle || hasOnlyScalars(graph)) ? splitGraph(graph) : undefined;
    if (split === undefined) return { key: `function ${functionCount++}`, ...encodeClosures(read) };
    passed.add(fn, read, (names) => keepTemplate(read, withPassedVariables(graph, names)));
    return { ...keepTemplate(read, split.template), variables: split.variables };
  };

  return {
    prepare(fn, submit, itemCount = Infinity) {
      const known = constants.get(fn) ?? (submit && inline.get(fn, submit));
      const sent = known && ("copy" in known ? withValues(known) : known.state.isStale() ? undefined : known);
      // A function with a name can read the properties that it was given since.
      if (sent !== undefined && Object.keys(fn).length === 0) return sent;
      const named = namedExportOf(fn);
      if (named === undefined) return withInspection(() => capture(fn, submit, itemCount));
      if (!constants.has(fn)) constants.set(fn, { key: `export ${functionCount++}`, ...encodeNamed(named), named });
      return constants.get(fn)!;
    },
    forget({ key, isConstant: isKept }) {
      if (!isKept) forgetKeys([key]);
    },
  };
}

/** undefined: the function must be captured again. */
function withValues({ code, copy }: PlacedFunction<SentFunction>): SentFunction | undefined {
  const variables = code.state.isStale() ? undefined : copy();
  return variables && { ...code, variables };
}

function isShortScalar(value: unknown): boolean {
  return typeof value === "string" ? value.length <= builtUnitsMax : Object(value) !== value;
}

/** True if the items of a map could share no object of the function, such as a memo, and its strings are short. */
function hasOnlyScalars({ nodes }: ClosureGraph): boolean {
  return nodes.every((node) =>
    node.kind === "function"
      ? !node.isClass && node.captures.every(([, slot]) => typeof slot !== "string" || slot.length <= builtUnitsMax)
      : node.kind === "import" || node.kind === "intrinsic",
  );
}

const texts = new WeakMap<object, string>();

function textOf(expected: ExpectedState | undefined): string {
  if (expected === undefined) return "";
  if (!texts.has(expected)) texts.set(expected, serialize(expected).toString("latin1"));
  return texts.get(expected)!;
}
